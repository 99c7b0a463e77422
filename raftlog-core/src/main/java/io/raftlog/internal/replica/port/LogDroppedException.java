package io.raftlog.internal.replica.port;

/** Why a replica was stopped on purpose. Nothing that fails with this cause logs an error. */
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
