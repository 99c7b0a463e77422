package io.raftlog.jepsen.client;

/** Makes requests of the control protocol. */
final class Requests {
  private Requests() {}

  /** Begins a request for a created log. */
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
