package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.format.entry.Membership;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the progress of each follower, and computes quorum values from it, such as the highest
 * index that a majority has stored. Owned by the loop thread.
 */
final class ReplicationTracker {
  /**
   * Stands for a missing value. It is lower than any real value, and its negation does not
   * overflow.
   */
  private static final long NOTHING = -Long.MAX_VALUE;

  private final RaftState state;
  private final TreeMap<NodeId, FollowerProgress> followers = new TreeMap<>();

  /** The peer list from which {@link #followers} was last updated. */
  private List<NodeId> peers = List.of();

  ReplicationTracker(RaftState state, VoteTally tally, long nowNanos) {
    this.state = state;
    if (state.log.membership() == null) {
      tally.members().forEach(member -> track(member, nowNanos));
    }
    followPeers(nowNanos);
  }

  /**
   * Adds and drops followers when the peers have changed. The id of a learner's storage (its
   * incarnation) is not in the membership, so it stays unknown until the learner first responds.
   */
  void followPeers(long nowNanos) {
    boolean hasChanged = !peers.equals(state.cluster.peers());
    peers = state.cluster.peers();
    if (hasChanged) {
      followers.keySet().retainAll(peers);
      peers.forEach(peer -> track(new Member(peer, state.cluster.incarnationOf(peer)), nowNanos));
    }
  }

  private void track(Member member, long nowNanos) {
    if (!member.node().equals(state.config.self())) {
      long never = nowNanos - state.config.heartbeatNanos();
      followers.putIfAbsent(
          member.node(), new FollowerProgress(member, state.log.lastIndex() + 1, nowNanos, never));
    }
  }

  Collection<FollowerProgress> followers() {
    return followers.values();
  }

  @Nullable FollowerProgress of(NodeId node) {
    return followers.get(node);
  }

  /**
   * The highest index that is durable on a quorum; this replica's own disk counts like any other.
   */
  long quorumMatchIndex() {
    return quorum(state.writes.durableIndex(), FollowerProgress::matchIndex);
  }

  /** The highest committed index that all voters have stored under this membership, or 0. */
  long storedByAll() {
    Membership membership = state.log.membership();
    if (membership == null || membership.isJoint()) {
      return 0;
    }
    long index = Math.min(state.commitIndex(), state.writes.durableIndex());
    for (Member voter : membership.voters()) {
      if (!voter.equals(state.cluster.self())) {
        FollowerProgress p = followers.get(voter.node());
        index = p != null && p.member().equals(voter) ? Math.min(index, p.matchIndex()) : 0;
      }
    }
    return index >= state.log.membershipIndex() ? index : 0;
  }

  /** The highest request id to which a quorum has responded. */
  long quorumRequestId() {
    return quorum(Long.MAX_VALUE, FollowerProgress::ackedRequestId);
  }

  /** Whether this replica and one follower are a quorum. */
  boolean isQuorumWith(FollowerProgress follower) {
    return quorum(1, other -> other == follower ? 1 : 0) == 1;
  }

  /** The expected time for a quorum to sync an entry, if only the given followers receive it. */
  long quorumSyncNanos(long ownNanos, Predicate<FollowerProgress> receives, long nowNanos) {
    return -quorum(-ownNanos, p -> receives.test(p) ? -p.expectedSyncNanos(nowNanos) : NOTHING);
  }

  /** The nanoseconds since a quorum last responded. */
  long silenceNanos(long nowNanos) {
    return -quorum(0, p -> p.lastContactNanos() - nowNanos);
  }

  /**
   * Returns the latest time at which a quorum is known to have followed this leader; see {@link
   * Confirmation}. Returns empty if no quorum has confirmed this leader.
   */
  OptionalLong confirmedNanos(long nowNanos) {
    long relative =
        quorum(
            0,
            p -> {
              OptionalLong nanos = p.confirmedNanos();
              return nanos.isPresent() ? nanos.getAsLong() - nowNanos : NOTHING;
            });
    return relative == NOTHING ? OptionalLong.empty() : OptionalLong.of(nowNanos + relative);
  }

  /**
   * The highest value that a quorum has reached. During a change of membership, a majority of the
   * old voters and a majority of the new voters must have reached it (§6).
   */
  private long quorum(long own, ToLongFunction<FollowerProgress> ofFollower) {
    Membership membership = state.log.membership();
    if (membership == null) {
      return 0;
    }
    return membership.quorumMatch(
        member -> {
          if (member.equals(state.cluster.self())) {
            return own;
          }
          FollowerProgress progress = followers.get(member.node());
          boolean counts = progress != null && progress.member().equals(member);
          return counts ? ofFollower.applyAsLong(progress) : NOTHING;
        });
  }
}
