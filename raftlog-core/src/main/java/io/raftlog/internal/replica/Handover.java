package io.raftlog.internal.replica;

import io.raftlog.NodeId;
import io.raftlog.internal.raft.RaftCore;
import io.raftlog.internal.raft.Role;
import io.raftlog.internal.replica.append.AppendAccumulator;
import io.raftlog.internal.replica.append.PendingAppends;
import io.raftlog.internal.support.Nanos;
import java.util.Set;
import java.util.TreeSet;

/**
 * Prepares a replica for closing: waits until the appends in flight have completed, then transfers
 * leadership if this replica leads. Both steps together take at most two election timeouts. Owned
 * by the loop thread.
 *
 * <p>When a whole cluster stops, its last leader has no successor. If all peers have disconnected,
 * the transfer therefore gets only one heartbeat interval. That is enough to hear from a peer whose
 * disconnect was reported by mistake.
 */
final class Handover {
  private final RaftCore core;
  private final PendingAppends pending;
  private final AppendAccumulator accumulator;

  /** The peers that have sent nothing since they disconnected. */
  private final Set<NodeId> disconnectedPeers = new TreeSet<>();

  private long deadlineNanos;
  private long transferAskedNanos;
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

  void onDisconnected(NodeId peer) {
    disconnectedPeers.add(peer);
    disconnectedPeers.retainAll(core.peers());
  }

  void onMessage(NodeId peer) {
    disconnectedPeers.remove(peer);
  }

  long deadlineNanos() {
    if (isTransferAsked && disconnectedPeers.containsAll(core.peers())) {
      return Nanos.earlier(deadlineNanos, transferAskedNanos + core.config().heartbeatNanos());
    }
    return deadlineNanos;
  }

  /** Continues the handover. Returns whether the replica may close. */
  boolean isOver(long nowNanos) {
    if (nowNanos - deadlineNanos() >= 0) {
      return true;
    }
    if (hasAppends()) {
      return false;
    }
    if (core.role().kind() == Role.Kind.LEADER) {
      if (!isTransferAsked) {
        isTransferAsked = true;
        transferAskedNanos = nowNanos;
        core.transferLeadership(nowNanos);
      }
      return !core.isTransferring();
    }
    return !isTransferAsked || core.role().leader() != null;
  }
}
