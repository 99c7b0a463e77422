package io.raftlog.internal.format.message;

/**
 * The leader asks the receiver to start an election immediately (thesis §3.10).
 *
 * @param term the leader's term
 * @param isNamed whether the application has named the receiver as the target, which then keeps the
 *     leadership even if it is configured to lead only as a last resort
 */
public record TimeoutNow(long term, boolean isNamed) implements RaftMessage {
  public TimeoutNow(long term) {
    this(term, false);
  }

  @Override
  public Kind kind() {
    return Kind.TIMEOUT_NOW;
  }
}
