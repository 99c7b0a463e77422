package io.raftlog.simulation.invariants;

import io.raftlog.NodeId;
import io.raftlog.simulation.checkers.Violation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that a removed node cannot raise a replica's term (thesis §4.2.3). A replica may enter a
 * term only as a candidate, or after one of its current peers has reached that term. A round that
 * changes the peers is not checked.
 */
final class RemovedNodeIsIgnored implements Invariant {
  /** A log that is created at run time begins in this term, without a candidate. */
  private static final long FIRST_TERM = 1;

  private final Map<NodeId, Long> highestTerms = new HashMap<>();
  private final Map<NodeId, List<NodeId>> lastPeers = new HashMap<>();

  @Override
  @SuppressWarnings("ReferenceEquality") // equals would miss a change that was reverted
  public void afterWork(ReplicaState replica) {
    long term = replica.term();
    List<NodeId> peers = replica.core().peers();
    boolean haveChanged = lastPeers.put(replica.node(), peers) != peers;
    if (!hasReached(replica.node(), term)) {
      Violation.unless(
          haveChanged
              || replica.node().equals(replica.core().hardState().votedFor())
              || peers.stream().anyMatch(peer -> hasReached(peer, term)),
          name(),
          () -> replica.name() + " has its term from a node outside of " + peers);
      highestTerms.put(replica.node(), term);
    }
  }

  private boolean hasReached(NodeId node, long term) {
    return highestTerms.getOrDefault(node, FIRST_TERM) >= term;
  }
}
