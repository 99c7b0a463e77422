package io.raftlog.internal.replica.port;

/** Keeps a record out of a log whose state machine could not decode it. Any thread. */
@FunctionalInterface
public interface CommandCheck {
  /**
   * Checks one command.
   *
   * @param payload a copy, which the check may change
   * @throws IllegalArgumentException if the state machine cannot decode the command
   */
  void check(byte[] payload);
}
