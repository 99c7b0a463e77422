package io.raftlog.simulation.invariants;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.message.VoteResponse;
import io.raftlog.simulation.checkers.Violation;
import java.util.HashSet;
import java.util.Set;

/** Checks that a new leader has the votes of a quorum of its membership (§5.2, §6). */
final class ElectedByQuorum implements Invariant {
  private record Vote(long term, Member voter, NodeId candidate) {}

  private final Set<Vote> votes = new HashSet<>();
  private final Set<Long> checkedTerms = new HashSet<>();

  @Override
  public void onSend(ReplicaState replica, Envelope envelope) {
    if (envelope.message() instanceof VoteResponse response && response.granted()) {
      votes.add(
          new Vote(
              response.term(),
              new Member(envelope.from(), envelope.fromIncarnation()),
              envelope.to()));
    }
  }

  @Override
  public void afterWork(ReplicaState replica) {
    if (replica.leads() && checkedTerms.add(replica.term())) {
      Member self = new Member(replica.node(), replica.incarnation());
      Membership membership = replica.core().membership();
      Violation.unless(
          Quorums.agree(
              membership,
              voter ->
                  voter.equals(self)
                      || votes.contains(new Vote(replica.term(), voter, self.node()))),
          name(),
          () -> replica.name() + " leads without a quorum of " + membership);
    }
  }
}
