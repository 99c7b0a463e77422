package io.raftlog.internal.raft.state;

/** Thrown when a property on which the log's safety depends does not hold. The replica stops. */
public final class InvariantViolation extends IllegalStateException {
  private static final long serialVersionUID = 1;

  /**
   * Creates the exception.
   *
   * @param message what does not hold, with the values
   */
  public InvariantViolation(String message) {
    super(message);
  }
}
