package io.raftlog.simulation.invariants;

import io.raftlog.NodeId;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.message.RaftMessage;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.spi.StorageWrite;
import java.util.HashMap;
import java.util.Map;

/** Checks Election Safety: at most one leader can be elected in a given term. */
final class ElectionSafety implements Invariant {
  private final Map<Long, NodeId> leaders = new HashMap<>();

  @Override
  public void afterWork(ReplicaState replica) {
    if (replica.leads()) {
      leads(replica, replica.core().term(), replica.node());
    }
  }

  /** Reports a second leader before its first entry violates {@link LogMatching}. */
  @Override
  public void onWrite(ReplicaState replica, StorageWrite write) {
    afterWork(replica);
  }

  @Override
  public void onSend(ReplicaState replica, Envelope envelope) {
    if (envelope.message().kind() == RaftMessage.Kind.APPEND_REQUEST) {
      leads(replica, envelope.message().term(), envelope.from());
    }
  }

  private void leads(ReplicaState replica, long term, NodeId node) {
    NodeId other = leaders.putIfAbsent(term, node);
    Violation.unless(
        other == null || other.equals(node),
        name(),
        () -> replica.name() + " and " + other + " both lead in term " + term);
  }
}
