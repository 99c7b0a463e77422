package io.raftlog;

/**
 * Whether a log compresses its records; see {@link LogOptions.Builder#compression}. Readers get the
 * same records either way.
 */
public enum Compression {
  /**
   * Compresses logs that were created by a version that supports compression. Older logs keep their
   * format, so that you can still downgrade. An imported log is compressed if its file contains
   * compressed records.
   */
  AUTO,

  /**
   * Compresses new records, even in logs that predate compression, unless the older version created
   * the log at runtime with {@code createLog}. You cannot downgrade afterwards: a version without
   * compression may start, but its replica stops when it first reads a compressed entry.
   */
  ON,

  /**
   * Stores new records uncompressed. Existing records are not changed. This also turns off the
   * compact encoding of consumer groups' offset commits, so the commits occupy more space.
   */
  OFF
}
