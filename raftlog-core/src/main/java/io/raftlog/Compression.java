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

  /**
   * Compresses new records. A version without compression cannot read or follow the log afterwards:
   * it may start, but its replica stops at the first read of a compressed entry. A log that such a
   * version made with {@code createLog} ignores this value, and keeps its format.
   */
  ON,

  /** Stores new records as they are. Those that are compressed already stay so. */
  OFF
}
