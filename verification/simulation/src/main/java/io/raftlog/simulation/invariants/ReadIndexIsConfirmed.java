package io.raftlog.simulation.invariants;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.format.message.AppendResponse;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.message.ReadIndexRequest;
import io.raftlog.internal.format.message.ReadIndexResponse;
import io.raftlog.simulation.checkers.Violation;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Checks each read index that a leader gives to another node (thesis §6.4). The index must include
 * an entry of the leader's term, and a quorum must have been in that term since the node first
 * requested the index. A violation rarely causes a stale read, so the history would seldom show it.
 */
final class ReadIndexIsConfirmed implements Invariant {
  private record Read(NodeId node, long session, long id) {}

  private record Sender(Member member, long term) {}

  private record Request(Sender sender, long time) {}

  private final Map<Read, Request> requests = new HashMap<>();
  private final Map<Sender, Long> lastResponseTimes = new HashMap<>();

  /** A leader can confirm a read and then change its membership within one round. */
  private final Map<NodeId, Membership> membershipsBeforeRound = new HashMap<>();

  /** The number of messages that have been sent. */
  private long time;

  @Override
  public void afterWork(ReplicaState replica) {
    Membership membership = replica.core().membership();
    if (membership != null) {
      membershipsBeforeRound.put(replica.node(), membership);
    }
  }

  @Override
  public void onSend(ReplicaState replica, Envelope envelope) {
    time++;
    if (envelope.message() instanceof AppendResponse) {
      lastResponseTimes.put(senderOf(envelope), time);
    } else if (envelope.message() instanceof ReadIndexRequest request) {
      requests.putIfAbsent(
          new Read(envelope.from(), request.session(), request.readId()),
          new Request(senderOf(envelope), time));
    } else if (envelope.message() instanceof ReadIndexResponse response) {
      Request request =
          requests.get(new Read(envelope.to(), response.session(), response.readId()));
      if (request != null && response.readIndex() > 0 && replica.leads()) {
        check(replica, request, response);
      }
    }
  }

  private static Sender senderOf(Envelope envelope) {
    return new Sender(
        new Member(envelope.from(), envelope.fromIncarnation()), envelope.message().term());
  }

  private void check(ReplicaState leader, Request request, ReadIndexResponse response) {
    Member self = new Member(leader.node(), leader.incarnation());
    Predicate<Member> hasConfirmed =
        voter -> {
          Sender inTerm = new Sender(voter, leader.term());
          return voter.equals(self)
              || inTerm.equals(request.sender())
              || lastResponseTimes.getOrDefault(inTerm, 0L) > request.time();
        };
    Violation.unless(
        Quorums.agree(leader.core().membership(), hasConfirmed)
            || Quorums.agree(membershipsBeforeRound.get(leader.node()), hasConfirmed),
        name(),
        () -> leader.name() + " sends " + response + " without a quorum");
    // The term of a trimmed entry is unknown.
    long term = leader.core().termAt(response.readIndex());
    Violation.unless(
        term < 0 || term == leader.term(),
        name(),
        () -> leader.name() + " sends " + response + " before it has committed in its term");
  }
}
