package io.raftlog.internal.replica.port;

/**
 * The cause given when a replica is stopped on purpose, for example because its log was deleted. A
 * failure with this cause is not logged as an error.
 */
public final class LogDroppedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /**
   * Creates the exception. Callers see {@code reason}, such as "it was deleted", after the log's
   * name.
   */
  public LogDroppedException(String reason) {
    super(reason, null, false, false);
  }
}
