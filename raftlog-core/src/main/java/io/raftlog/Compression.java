package io.raftlog;

/**
 * Whether a log compresses its records; see {@link LogOptions.Builder#compression}. Readers get the
 * same records either way.
 */
public enum Compression {
  /**
   * Compresses a log that was begun by a version which has compression. An older log keeps its
   * format, so that its nodes can go back to their older version. An imported log is compressed if
   * its file has compressed records.
   */
  AUTO,

  /** Compresses new records. Afterwards no version without compression can open the log. */
  ON,

  /** Stores new records as they are. Those that are compressed already stay so. */
  OFF
}
