package io.raftlog.simulation.invariants;

import io.raftlog.NodeId;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.message.VoteRequest;
import io.raftlog.internal.format.message.VoteResponse;
import io.raftlog.simulation.checkers.Violation;

/**
 * Checks that a vote is durable before another node learns of it, including a candidate's vote for
 * itself (§5.2, figure 2).
 */
final class VoteIsDurable implements Invariant {
  @Override
  public void onSend(ReplicaState replica, Envelope envelope) {
    if (envelope.message() instanceof VoteResponse response && response.granted()) {
      check(replica, envelope, envelope.to());
    } else if (envelope.message() instanceof VoteRequest) {
      check(replica, envelope, envelope.from());
    }
  }

  private void check(ReplicaState replica, Envelope envelope, NodeId candidate) {
    long term = envelope.message().term();
    boolean durable =
        replica.durableTerm() > term
            || (replica.durableTerm() == term && candidate.equals(replica.durableVote()));
    Violation.unless(
        durable,
        name(),
        () ->
            replica.name()
                + " votes for "
                + candidate
                + " in term "
                + term
                + ", its disk says "
                + replica.durableVote()
                + " in term "
                + replica.durableTerm());
  }
}
