package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import org.jspecify.annotations.Nullable;

/** A replica's current role, with the state that only this role has. */
public sealed interface Role permits Follower, PreCandidate, Candidate, Leader {
  /** One constant per role, for exhaustive switches. */
  enum Kind {
    /** Follows a leader, or waits for one. */
    FOLLOWER,
    /** Asks whether it would be elected, without changing its term. */
    PRE_CANDIDATE,
    /** Requests votes. */
    CANDIDATE,
    LEADER
  }

  Kind kind();

  /**
   * The leader of the current term, as far as it is known.
   *
   * @return the leader or null
   */
  @Nullable NodeId leader();

  /**
   * Returns the commit index that this replica must reach to be up to date, as far as it knows. A
   * follower returns the highest commit index received from its leader. A leader returns the first
   * index of its term: when that is committed, so is everything that earlier leaders committed.
   *
   * @return the index; 0 without a leader
   */
  default long leaderCommitIndex() {
    return 0;
  }

  /**
   * The last index up to which a follower is known to have the log durably.
   *
   * @param follower another member
   * @return the index; 0 when this replica does not lead, or the follower has not responded yet
   */
  default long matchIndex(NodeId follower) {
    return 0;
  }

  /** Whether this replica leads, and a follower lacks entries that are trimmed here. */
  default boolean needsSnapshot(NodeId follower) {
    return false;
  }

  /**
   * Sets whether a follower gets heartbeats but no entries. Does nothing unless this replica leads.
   */
  default void setPaused(NodeId follower, boolean isPaused) {}

  /** Whether this replica leads, and has paused replication to the follower. */
  default boolean isPaused(NodeId follower) {
    return false;
  }

  /**
   * Whether this replica leads, and the follower has responded at or after {@code sinceNanos} on
   * the monotonic clock.
   */
  default boolean hasHeard(NodeId follower, long sinceNanos) {
    return false;
  }

  /** Whether this replica leads, and a follower is at most a heartbeat interval behind. */
  default boolean isCaughtUp(NodeId follower) {
    return false;
  }

  /** Whether this replica leads, and a follower would hand the leadership back. */
  default boolean isReluctant(NodeId follower) {
    return false;
  }

  /** The last entry that all followers have; {@code Long.MAX_VALUE} unless this replica leads. */
  default long replicatedIndex() {
    return Long.MAX_VALUE;
  }
}
