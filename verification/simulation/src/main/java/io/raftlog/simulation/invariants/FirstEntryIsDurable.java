package io.raftlog.simulation.invariants;

import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.simulation.checkers.Violation;

/**
 * Checks that a leader sends no append request before the log's first entry is on its own disk. A
 * crash can then never make it forget a bootstrap that a follower has joined.
 */
final class FirstEntryIsDurable implements Invariant {
  @Override
  public void onSend(ReplicaState replica, Envelope envelope) {
    Violation.unless(
        !(envelope.message() instanceof AppendRequest) || replica.durableLastIndex() > 0,
        name(),
        () -> replica.name() + " sends " + envelope.message() + ", but its disk has no entry");
  }
}
