package io.raftlog.internal.core;

import io.raftlog.NodeId;

/**
 * Lets heartbeats between nodes stand in for those of an idle log. They move timers and renew
 * leases only: no commit, vote or read ever depends on them. Owned by the loop thread.
 */
public final class Quiescence {
  private final RaftState state;
  private final RaftCore core;

  Quiescence(RaftState state, RaftCore core) {
    this.state = state;
    this.core = core;
  }

  /** Whether this replica leads or follows, and all its entries are durable and committed. */
  public boolean isSettled() {
    long last = state.log.lastIndex();
    if (state.commitIndex() != last
        || state.writes.durableIndex() != last
        || !state.isHardStateDurable()
        || core.isChangingMembers()) {
      return false;
    }
    if (state.role() instanceof Leader leader) {
      return leader.firstIndex > 0 && leader.transferTarget == null && !leader.isLeaving;
    }
    return state.role() instanceof Follower follower
        && follower.verifiedIndex == last
        && state.hasLeaderContact()
        && core.standing() != Standing.AWAITING_READMISSION;
  }

  /** Whether a read waits for the followers' own answers. */
  public boolean isConfirming() {
    return state.role() instanceof Leader leader && !leader.reads.isEmpty();
  }

  /**
   * Counts as contact that a peer's replica was settled in the same term and at the same index as
   * this one.
   *
   * @param heardNanos when its node said so
   * @param confirmedNanos when this node sent the last heartbeat that the peer had received by then
   * @param coveredNanos up to when a follower needs no heartbeat of this log
   * @return false if the peer still needs this log's heartbeats
   */
  public boolean vouch(NodeId peer, long heardNanos, long confirmedNanos, long coveredNanos) {
    if (!(state.role() instanceof Leader leader)) {
      state.maybeHeardFromLeader(heardNanos);
      return true;
    }
    FollowerProgress p = leader.tracker.of(peer);
    if (p == null || p.matchIndex() != state.log.lastIndex()) {
      return false;
    }
    p.lastContactNanos = later(p.lastContactNanos, heardNanos);
    p.confirmation.confirm(confirmedNanos);
    if (leader.reads.isEmpty()) {
      p.lastSentNanos = later(p.lastSentNanos, coveredNanos);
    }
    return true;
  }

  private static long later(long left, long right) {
    return left - right > 0 ? left : right;
  }
}
