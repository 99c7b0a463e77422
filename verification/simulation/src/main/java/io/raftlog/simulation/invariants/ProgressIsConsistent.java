package io.raftlog.simulation.invariants;

import io.raftlog.internal.raft.state.InvariantViolation;
import io.raftlog.simulation.checkers.Violation;

/** Runs the core's assertions about what a leader knows of each follower. */
final class ProgressIsConsistent implements Invariant {
  @Override
  public void afterWork(ReplicaState replica) {
    try {
      replica.core().checkProgress();
    } catch (InvariantViolation e) {
      Violation violation = new Violation(name(), replica.name() + ": " + e.getMessage());
      violation.initCause(e);
      throw violation;
    }
  }
}
