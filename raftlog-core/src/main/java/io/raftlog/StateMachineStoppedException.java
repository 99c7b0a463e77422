package io.raftlog;

/**
 * This node's state machine has stopped, and its state is discarded. The log and the other nodes go
 * on. Start the machine again with corrected code, or use {@link Replicated#skip} if one command
 * stops all nodes.
 */
public final class StateMachineStoppedException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  /** Where the machine has stopped. */
  private final long offset;

  /** Whether the call's command is in the log. */
  private final RaftLogException.Fate fate;

  /**
   * Creates the exception.
   *
   * @param message why the machine has stopped, and what to do
   * @param offset where it has stopped
   * @param fate whether the call's command is in the log
   * @param cause what the machine has thrown
   */
  public StateMachineStoppedException(
      String message, long offset, RaftLogException.Fate fate, Throwable cause) {
    super(message, cause);
    this.offset = offset;
    this.fate = fate;
  }

  /**
   * Where the machine has stopped.
   *
   * @return the offset of the record that it could not apply, or of the snapshot that it could not
   *     load
   */
  public long offset() {
    return offset;
  }

  /**
   * Whether the failed call's command may be in the log. Then it is applied by every machine that
   * gets there.
   *
   * @return unknown for a command that was submitted before the machine stopped
   */
  public RaftLogException.Fate fate() {
    return fate;
  }
}
