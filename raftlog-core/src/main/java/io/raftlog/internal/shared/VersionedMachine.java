package io.raftlog.internal.shared;

import java.util.function.LongUnaryOperator;

/** The state machine of raftlog-table, whose versions must not repeat after a restore. */
public interface VersionedMachine {
  /**
   * Gives a new state machine the function from a command's offset to its version. Versions grow
   * with the offset, and are equal on all members.
   */
  void useVersions(LongUnaryOperator versionAt);
}
