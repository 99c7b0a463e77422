package io.raftlog.internal.replica;

import io.raftlog.internal.raft.RaftCore;
import io.raftlog.internal.raft.Role;
import io.raftlog.internal.replica.append.AppendAccumulator;
import io.raftlog.internal.replica.append.PendingAppends;

/**
 * Prepares a replica for closing: waits until the appends in flight have completed, then transfers
 * leadership if this replica leads. Both steps together take at most two election timeouts. Owned
 * by the loop thread.
 */
final class Handover {
  private final RaftCore core;
  private final PendingAppends pending;
  private final AppendAccumulator accumulator;
  private long deadlineNanos;
  private boolean hasBegun;
  private boolean isTransferAsked;

  Handover(RaftCore core, PendingAppends pending, AppendAccumulator accumulator) {
    this.core = core;
    this.pending = pending;
    this.accumulator = accumulator;
  }

  boolean hasBegun() {
    return hasBegun;
  }

  /** Whether any append that was called on this node is still in flight. */
  boolean hasAppends() {
    return !pending.isEmpty() || accumulator.waitingBytes() > 0;
  }

  void begin(long nowNanos) {
    hasBegun = true;
    deadlineNanos = nowNanos + 2 * core.config().electionTimeoutNanos();
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  /** Continues the handover. Returns whether the replica may close. */
  boolean isOver(long nowNanos) {
    if (nowNanos - deadlineNanos >= 0) {
      return true;
    }
    if (hasAppends()) {
      return false;
    }
    if (core.role().kind() == Role.Kind.LEADER) {
      if (!isTransferAsked) {
        isTransferAsked = true;
        core.transferLeadership(nowNanos);
      }
      return !core.isTransferring();
    }
    return !isTransferAsked || core.role().leader() != null;
  }
}
