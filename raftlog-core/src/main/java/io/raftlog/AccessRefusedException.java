package io.raftlog;

/**
 * A member has refused a client's call: the token or the cluster's name is wrong, the principal
 * lacks a {@linkplain ClientRights right}, or its quota of names is used up. The call had no
 * effect.
 */
public final class AccessRefusedException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  /**
   * Creates the exception.
   *
   * @param message what was refused, and what would allow it
   */
  public AccessRefusedException(String message) {
    super(message);
  }
}
