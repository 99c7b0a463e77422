package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.format.entry.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Counts votes or pre-votes, by node and incarnation (the random id of the node's storage). Owned
 * by the loop thread.
 *
 * <p>A log has no membership before bootstrap. All configured members must then grant their votes,
 * each with empty storage, so that a minority of wiped nodes cannot bootstrap a second log.
 *
 * <p>A <i>weak</i> vote comes from a node that may not know of committed entries that an absent
 * voter has. It counts only in a unanimous election, in which each voter has granted its vote or
 * has responded from another incarnation. The usual majority is still required.
 */
final class VoteTally {
  private final Map<NodeId, UUID> granted = new TreeMap<>();
  private final Map<NodeId, UUID> rejected = new TreeMap<>();

  /** The granted votes that are not weak. */
  private final Map<NodeId, UUID> firm = new TreeMap<>();

  /** The nodes that have granted their vote, or have abstained. */
  private final Set<NodeId> consenting = new TreeSet<>();

  void grant(NodeId from, UUID incarnation, boolean isWeak) {
    granted.put(from, incarnation);
    consenting.add(from);
    if (!isWeak) {
      firm.put(from, incarnation);
    }
  }

  /**
   * Records a response from an incarnation that has no vote. It counts towards unanimity, because a
   * voter whose disk is lost would otherwise block the election forever.
   */
  void abstain(NodeId from) {
    consenting.add(from);
  }

  void reject(NodeId from, UUID incarnation) {
    rejected.put(from, incarnation);
  }

  boolean isGrantedBy(NodeId node, UUID incarnation) {
    return incarnation.equals(granted.get(node));
  }

  boolean isWon(@Nullable Membership membership, List<NodeId> configured) {
    return membership == null
        ? granted.keySet().equals(Set.copyOf(configured))
        : isMajority(firm, membership)
            || (isMajority(granted, membership) && consenting.containsAll(membership.voterIds()));
  }

  boolean isLost(@Nullable Membership membership) {
    return membership != null && isMajority(rejected, membership);
  }

  /** The voters of a newly bootstrapped log: all members, since all have granted their votes. */
  List<Member> members() {
    List<Member> members = new ArrayList<>();
    granted.forEach((node, incarnation) -> members.add(new Member(node, incarnation)));
    return members;
  }

  private static boolean isMajority(Map<NodeId, UUID> votes, Membership membership) {
    return membership.quorumMatch(m -> m.incarnation().equals(votes.get(m.node())) ? 1 : 0) == 1;
  }
}
