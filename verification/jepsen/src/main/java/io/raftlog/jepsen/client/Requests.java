package io.raftlog.jepsen.client;

/** Formats requests of the control protocol. */
final class Requests {
  private Requests() {}

  /** Returns the prefix that directs a request to a log created at runtime. */
  static String on(String logId) {
    return "on " + logId + " ";
  }

  static String read(
      boolean linearizable, long offset, int maxRecords, long timeoutMillis, long waitMillis) {
    return "read "
        + (linearizable ? "linearizable " : "local ")
        + offset
        + " "
        + maxRecords
        + " "
        + timeoutMillis
        + " "
        + waitMillis;
  }
}
