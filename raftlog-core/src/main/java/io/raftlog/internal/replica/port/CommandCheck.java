package io.raftlog.internal.replica.port;

/**
 * Checks that a record is a command that the log's state machine can decode, before the record is
 * appended. Any thread may call this class.
 */
@FunctionalInterface
public interface CommandCheck {
  /**
   * Checks one command.
   *
   * @param payload a copy of the command's payload, which the check may change
   * @throws IllegalArgumentException if the state machine cannot decode the command
   */
  void check(byte[] payload);
}
