package io.raftlog.internal.raft.state;

/**
 * Checks invariants; the checks are always on. A failed check means that this replica's state
 * cannot be trusted. The exception stops the replica.
 */
public final class Invariants {
  private Invariants() {}

  public static void check(boolean holds, String what, long value) {
    if (!holds) {
      throw new InvariantViolation(what + ": " + value);
    }
  }

  public static void check(boolean holds, String what, long left, long right) {
    if (!holds) {
      throw new InvariantViolation(what + ": " + left + " and " + right);
    }
  }
}
