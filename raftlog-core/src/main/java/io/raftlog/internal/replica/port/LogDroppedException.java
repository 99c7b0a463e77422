package io.raftlog.internal.replica.port;

/** Why a replica was stopped on purpose. Nothing that fails with this cause logs an error. */
public final class LogDroppedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Takes the reason that callers read after the log's name, such as "it was deleted". */
  public LogDroppedException(String reason) {
    super(reason, null, false, false);
  }
}
