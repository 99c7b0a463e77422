package io.raftlog.internal.replica;

/**
 * Measures whether this replica keeps up with its leader. Under load a follower is always a few
 * entries behind, so the criterion is the time it takes to reach the leader's commit index, not a
 * number of entries. Owned by the loop thread.
 */
final class CommitLag {
  private static final long NONE = -1;

  private final long timeoutNanos;

  /** The index that this replica has to reach: the leader's commit index at {@link #sinceNanos}. */
  private long target = NONE;

  private long sinceNanos;
  private boolean caughtUp;

  CommitLag(long timeoutNanos) {
    this.timeoutNanos = timeoutNanos;
  }

  /**
   * Updates the measurement. Must be called in every iteration of the event loop.
   *
   * @param hasLeader whether a leader is known; without a leader, the replica never counts as
   *     caught up, because the cluster's commit index is unknown
   * @param leaderCommitIndex the leader's commit index, as last received
   * @param appliedIndex the last entry that this replica has applied
   * @return whether this replica has caught up with the leader
   */
  boolean measure(boolean hasLeader, long leaderCommitIndex, long appliedIndex, long nowNanos) {
    if (!hasLeader) {
      target = NONE;
      caughtUp = false;
      return false;
    }
    boolean inTime = target != NONE && nowNanos - sinceNanos < timeoutNanos;
    if (appliedIndex >= target) {
      caughtUp = inTime || appliedIndex >= leaderCommitIndex;
      target = leaderCommitIndex;
      sinceNanos = nowNanos;
    } else if (!inTime) {
      caughtUp = false;
    }
    return caughtUp;
  }
}
