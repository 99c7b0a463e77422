package io.raftlog;

/**
 * Thrown when no leader was reached before the deadline, or the leader had no capacity. An append
 * that fails with this exception was never handed to a leader: this call has not appended the
 * record, and never will. Retry with the same sequence, on this or another node. If an earlier call
 * with this sequence had an unknown outcome, its record may be in the log: then retry only with the
 * same payload.
 *
 * <p>A linearizable read also fails with this exception when a leader has responded, but this node
 * has not applied the log up to the leader's commit index within the read's timeout. Read again,
 * here or on another node.
 */
public final class NoLeaderException extends RaftLogException {
  private static final long serialVersionUID = 1;

  /**
   * Creates the exception.
   *
   * @param message what happened, with the values, and what to do
   */
  public NoLeaderException(String message) {
    super(message, null);
  }

  private NoLeaderException(NoLeaderException original) {
    super(original);
  }

  @Override
  public Fate fate() {
    return Fate.NOT_APPENDED;
  }

  @Override
  RaftLogException rethrown() {
    return new NoLeaderException(this);
  }
}
