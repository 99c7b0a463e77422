package io.raftlog.simulation.invariants;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.simulation.checkers.Violation;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks that committed entries are durable on a majority of the current membership, and during a
 * membership change on a majority of both the old and the new one.
 */
final class CommittedIsDurable implements Invariant {
  private final CommittedLog committed;
  private final ClusterState cluster;

  /** Each node's membership at the end of its last round. */
  private final Map<NodeId, @Nullable Membership> memberships = new HashMap<>();

  /** Must run before {@link StateMachineSafety}, which adds newly committed entries to the log. */
  CommittedIsDurable(CommittedLog committed, ClusterState cluster) {
    this.committed = committed;
    this.cluster = cluster;
  }

  @Override
  public void afterWork(ReplicaState replica) {
    Membership membership = replica.core().membership();
    Membership before = memberships.put(replica.node(), membership);
    long commit = replica.core().commitIndex();
    if (commit <= committed.lastIndex()) {
      return;
    }
    long hash = replica.prefixHashAt(commit);
    Predicate<Member> holds = member -> cluster.durablyHolds(member, commit, hash);
    // In one round, a leader may commit an entry and then begin a membership change. The commit
    // then needed a quorum of the previous membership.
    boolean hasBegunChange =
        before != null && membership != null && !before.voterIds().equals(membership.voterIds());
    boolean durable = Quorums.agree(hasBegunChange ? before : membership, holds);
    Violation.unless(
        durable,
        name(),
        () ->
            replica.name()
                + " commits entry "
                + commit
                + ", which no majority of "
                + membership
                + " has on disk");
  }
}
