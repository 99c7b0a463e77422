package io.raftlog;

/**
 * This node's state machine has stopped after a failure, and its state was discarded. The log and
 * the other nodes keep running. Restart the state machine with corrected code, or use {@link
 * Replicated#skip} if one command stops it on all nodes.
 */
public final class StateMachineStoppedException extends RaftLogException {
  private static final long serialVersionUID = 1;

  /** The offset at which the state machine has stopped. */
  private final long offset;

  /** Whether the call's command is in the log. */
  private final Fate fate;

  /**
   * Creates the exception.
   *
   * @param message why the state machine has stopped, and what to do
   * @param offset where it has stopped
   * @param fate whether the call's command is in the log
   * @param cause what the state machine has thrown
   */
  public StateMachineStoppedException(String message, long offset, Fate fate, Throwable cause) {
    super(message, cause);
    this.offset = offset;
    this.fate = fate;
  }

  private StateMachineStoppedException(StateMachineStoppedException original) {
    super(original);
    this.offset = original.offset;
    this.fate = original.fate;
  }

  /**
   * Returns the offset at which the state machine stopped.
   *
   * @return the offset of the record that it could not apply, or of the snapshot that it could not
   *     load
   */
  public long offset() {
    return offset;
  }

  /**
   * Returns whether the failed call's command may be in the log. If it is, every state machine that
   * reaches the command applies it.
   *
   * @return {@code UNKNOWN} for a command that was submitted before the state machine stopped
   */
  @Override
  public Fate fate() {
    return fate;
  }

  @Override
  RaftLogException rethrown() {
    return new StateMachineStoppedException(this);
  }
}
