package io.raftlog.internal.raft;

import io.raftlog.NodeId;

/**
 * Lets node-level heartbeats replace the Raft heartbeats of an idle log. Node-level heartbeats only
 * reset timers and renew the leases of consumers: no commit, vote or read ever depends on them.
 * Owned by the loop thread.
 */
public final class Quiescence {
  private final RaftState state;
  private final RaftCore core;

  Quiescence(RaftState state, RaftCore core) {
    this.state = state;
    this.core = core;
  }

  /** Whether this replica leads or follows, and all its entries are durable and committed. */
  public boolean isQuiescent() {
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

  /** Whether a linearizable read is waiting for responses to this log's own heartbeats. */
  public boolean isConfirming() {
    return state.role() instanceof Leader leader && !leader.reads.isEmpty();
  }

  /** Keeps a leader awake until its running followers have received a new Raft heartbeat. */
  public void requireHeartbeats() {
    if (state.role() instanceof Leader leader) {
      leader.awaitedRequestId = leader.lastRequestId + 1;
    }
  }

  /**
   * Treats a node-level heartbeat as contact with a peer. The heartbeat must report that the peer's
   * replica is {@linkplain #isQuiescent quiescent} at the same term and index as this replica.
   *
   * @param heardNanos when the peer's heartbeat was received
   * @param confirmedNanos when this node sent the last heartbeat that the peer had received by then
   * @param coveredNanos the time until which the follower needs no Raft heartbeat from this log
   * @return false if the peer still needs this log's heartbeats
   */
  public boolean applyNodeHeartbeat(
      NodeId peer, long heardNanos, long confirmedNanos, long coveredNanos) {
    if (!(state.role() instanceof Leader leader)) {
      state.maybeHeardFromLeader(heardNanos);
      return true;
    }
    FollowerProgress p = leader.tracker.of(peer);
    if (p == null || p.matchIndex() != state.log.lastIndex()) {
      return false;
    }
    p.onNodeHeartbeat(heardNanos, confirmedNanos);
    if (p.ackedRequestId() < leader.awaitedRequestId) {
      return false;
    }
    if (leader.reads.isEmpty()) {
      p.postponeHeartbeat(coveredNanos);
    }
    return true;
  }
}
