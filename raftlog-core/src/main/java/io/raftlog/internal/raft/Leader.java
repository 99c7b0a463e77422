package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import org.jspecify.annotations.Nullable;

/** The state of a leader (figure 2); {@link LeaderLogic} acts on it. Owned by the loop thread. */
final class Leader implements Role {
  final LeaderLogic logic;
  final ReplicationTracker tracker;
  final PendingReads reads = new PendingReads();
  final StorageLag lag;
  final MembershipChanges changes;
  final long electedNanos;
  private final NodeId self;

  /** The index of the first entry of this leader's term, or 0 until that entry is proposed. */
  long firstIndex;

  /** The id of the last append request; it grows with each request. */
  long lastRequestId;

  /** The log stays awake until each follower has responded to this request or a later request. */
  long awaitedRequestId;

  /** When {@link FollowerProgress#measureCatchUp} was last called. */
  long catchUpMeasuredNanos;

  /**
   * The time at which this leader steps down unless a quorum responds first (check-quorum). Updated
   * at each tick.
   */
  long checkQuorumDeadlineNanos;

  /** The voter to which leadership is being transferred, or null. */
  @Nullable NodeId transferTarget;

  /** Whether the application explicitly chose the target of the current leadership transfer. */
  boolean isTargetExplicit;

  /** When the current or last transfer times out; initially the time of the election. */
  long transferDeadlineNanos;

  /** Whether this leader was removed from the voters, and has begun to transfer leadership. */
  boolean isLeaving;

  Leader(RaftState state, VoteTally tally, long nowNanos) {
    this.self = state.config.self();
    this.tracker = new ReplicationTracker(state, tally, nowNanos);
    this.lag = new StorageLag(state, nowNanos);
    this.changes = new MembershipChanges(state, this, nowNanos);
    this.logic = new LeaderLogic(state, this, tally);
    this.electedNanos = nowNanos;
    this.transferDeadlineNanos = nowNanos;
    this.catchUpMeasuredNanos = nowNanos;
    this.checkQuorumDeadlineNanos = nowNanos + state.config.electionTimeoutNanos();
  }

  @Override
  public Kind kind() {
    return Kind.LEADER;
  }

  @Override
  public NodeId leader() {
    return self;
  }

  @Override
  public long leaderCommitIndex() {
    return firstIndex;
  }

  @Override
  public long matchIndex(NodeId follower) {
    FollowerProgress progress = tracker.of(follower);
    return progress == null ? 0 : progress.matchIndex();
  }

  @Override
  public boolean needsSnapshot(NodeId follower) {
    FollowerProgress progress = tracker.of(follower);
    return progress != null && progress.mode() == FollowerProgress.Mode.SNAPSHOT;
  }

  @Override
  public void setPaused(NodeId follower, boolean isPaused) {
    FollowerProgress progress = tracker.of(follower);
    if (progress != null) {
      progress.setPaused(isPaused);
    }
  }

  @Override
  public boolean isPaused(NodeId follower) {
    FollowerProgress progress = tracker.of(follower);
    return progress != null && progress.isPaused();
  }

  @Override
  public boolean hasHeard(NodeId follower, long sinceNanos) {
    FollowerProgress progress = tracker.of(follower);
    return progress != null && progress.lastContactNanos() - sinceNanos >= 0;
  }

  @Override
  public boolean isCaughtUp(NodeId follower) {
    FollowerProgress progress = tracker.of(follower);
    return progress != null && progress.isCaughtUp() && !progress.isPaused();
  }

  @Override
  public boolean isReluctant(NodeId follower) {
    FollowerProgress progress = tracker.of(follower);
    return progress != null && progress.isReluctant();
  }

  @Override
  public long replicatedIndex() {
    long lowest = Long.MAX_VALUE;
    for (FollowerProgress progress : tracker.followers()) {
      lowest = Math.min(lowest, progress.matchIndex());
    }
    return lowest;
  }
}
