package io.raftlog.internal.format.message;

/**
 * The leader asks the receiver to stand for election at once (thesis §3.10).
 *
 * @param term the leader's term
 * @param isNamed whether the application has named the receiver, which then keeps the leadership
 *     although it is reluctant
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
