package io.raftlog.internal.machine;

import io.raftlog.LogStatus;
import io.raftlog.NodeId;

/**
 * Decides when this node writes a snapshot. When one is due, the followers take turns in the order
 * of their ids, and the leader comes last. A node lets its turn pass while it sees another one
 * write. Owned by the machine's thread.
 */
final class SnapshotSchedule {
  /** Bytes that a record counts for beside its payload: replaying small records takes time too. */
  private static final int RECORD_BYTES = 64;

  /** Election timeouts from one node's turn to the next one's. */
  private static final int TURN_TIMEOUTS = 2;

  /** A writer that is silent for this many election timeouts has given up. */
  private static final int SILENT_TIMEOUTS = 6;

  private final MachineLog log;
  private final long intervalBytes;

  /** Bytes of records after the newest snapshot, and that snapshot's length. */
  private long uncoveredBytes;

  private long snapshotBytes;

  /** The snapshot that was begun last and is not known to be committed; -1 for none. */
  private long beginOffset = -1;

  private long bytesBeforeBegin;

  /** Its length; 0 before its end. */
  private long length;

  /** A snapshot after this skip saves each start from failing first. */
  private long skipOffset = -1;

  /** Since when a snapshot is due and no writer was seen. */
  private long quietNanos;

  SnapshotSchedule(MachineLog log, long intervalBytes) {
    this.log = log;
    this.intervalBytes = intervalBytes;
    this.quietNanos = log.ports.nowNanos();
  }

  void count(int payloadBytes) {
    uncoveredBytes += RECORD_BYTES + payloadBytes;
  }

  void onSignal(Signal signal, long offset) {
    switch (signal.kind()) {
      case BEGIN -> {
        noteCommit();
        beginOffset = offset;
        bytesBeforeBegin = uncoveredBytes;
        length = 0;
      }
      case END -> length = signal.number();
      case SKIP -> skipOffset = offset;
      case PART, SAVING, SKIP_INTENT -> {}
      case TICK, COMPARE, CHECKSUM -> {
        count(0);
        return;
      }
    }
    quietNanos = log.ports.nowNanos();
  }

  private void noteCommit() {
    if (length > 0 && log.snapshotOffset() >= beginOffset) {
      uncoveredBytes -= bytesBeforeBegin;
      snapshotBytes = length;
      beginOffset = -1;
      length = 0;
    }
  }

  /** Whether this node should begin a snapshot now. */
  boolean isTurn(LogStatus status, long nextOffset, long nowNanos) {
    noteCommit();
    long newest = log.snapshotOffset();
    boolean isDue =
        uncoveredBytes >= Math.max(intervalBytes, snapshotBytes) || skipOffset >= newest;
    if (!isDue || newest >= nextOffset || !status.caughtUp() || status.leader().isEmpty()) {
      quietNanos = nowNanos;
      return false;
    }
    long timeouts =
        (beginOffset < 0 ? 0 : SILENT_TIMEOUTS) + TURN_TIMEOUTS * rank(status.leader().get());
    return nowNanos - quietNanos >= timeouts * log.electionNanos();
  }

  private long rank(NodeId leader) {
    NodeId self = log.config.core().self();
    return log.peers().stream()
        .filter(
            member -> !member.equals(leader) && (self.equals(leader) || member.compareTo(self) < 0))
        .count();
  }
}
