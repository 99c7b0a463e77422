package io.raftlog;

/**
 * A member denied a client's call, and the call had no effect. The token or cluster name is wrong,
 * the principal lacks a {@linkplain ClientRights permission}, or its quota of producer ids or
 * subscriptions is exhausted. The message says which.
 */
public final class AccessRefusedException extends RaftLogException {
  private static final long serialVersionUID = 1;

  /**
   * Creates the exception.
   *
   * @param message what was denied, and what would allow it
   */
  public AccessRefusedException(String message) {
    super(message, null);
  }

  private AccessRefusedException(AccessRefusedException original) {
    super(original);
  }

  @Override
  public Fate fate() {
    return Fate.NOT_APPENDED;
  }

  @Override
  RaftLogException rethrown() {
    return new AccessRefusedException(this);
  }
}
