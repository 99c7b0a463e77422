package io.raftlog.internal.machine;

import io.raftlog.DiskSpace;
import io.raftlog.LogStatus;
import io.raftlog.NodeId;
import io.raftlog.internal.support.Backoff;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Decides when this node writes a snapshot. When one is due, the followers take turns in the order
 * of their ids, and the leader comes last. A node skips its turn while it sees another node
 * writing. After each failed attempt the backoff doubles, and a different node goes first. Owned by
 * the state machine's thread.
 */
final class SnapshotSchedule {
  /**
   * The overhead counted per record in addition to its payload, because replaying small records
   * takes time too.
   */
  private static final int RECORD_BYTES = 64;

  /** Election timeouts from one node's turn to the next one's. */
  private static final int TURN_TIMEOUTS = 2;

  /** A writer that is silent for this many election timeouts has given up. */
  private static final int SILENT_TIMEOUTS = 6;

  /** The longest backoff after failed attempts, in election timeouts. */
  private static final int MAX_BACKOFF_TIMEOUTS = 96;

  /** On a full disk, a snapshot is due when it frees this many bytes of commands. */
  private static final long FULL_DISK_BYTES = 64 << 10;

  private final MachineLog log;
  private final long intervalBytes;

  /** Bytes of records after the newest snapshot, and that snapshot's length. */
  private long uncoveredBytes;

  private long snapshotBytes;

  /** The snapshot that was begun last and is not known to be committed; -1 for none. */
  private long beginOffset = -1;

  private long bytesBeforeBegin;

  /** The length of that snapshot; 0 until it has ended. */
  private long length;

  /** A snapshot is due until there is one after this offset, regardless of the bytes. */
  private long outdatedOffset = -1;

  /** The failed attempts since the newest snapshot, and the nodes whose saves have hung. */
  private int failures;

  private final Set<String> hung = new HashSet<>();

  /** Whether this node waits for its turn, and since when it has seen no writer. */
  private boolean isWaiting;

  private long quietNanos;

  SnapshotSchedule(MachineLog log, long intervalBytes) {
    this.log = log;
    this.intervalBytes = intervalBytes;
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
      // A new snapshot keeps each restart from first failing at the skipped command.
      case SKIP -> replaceUpTo(offset);
      case SAVE_FAILED -> failures++;
      case SAVE_HANGS -> hung.add(signal.text());
      case PART, SAVING, SKIP_INTENT, CONFIRMATION, RELOAD -> {}
      case TICK, COMPARE, CHECKSUM, OWN_EXPIRIES, SCOPED_REQUESTS -> {
        count(0);
        return;
      }
    }
    quietNanos = log.ports.nowNanos();
  }

  /** Makes a snapshot due until there is one after an offset. */
  void replaceUpTo(long offset) {
    outdatedOffset = offset;
  }

  private void noteCommit() {
    if (length > 0 && log.snapshotOffset() >= beginOffset) {
      uncoveredBytes -= bytesBeforeBegin;
      snapshotBytes = length;
      beginOffset = -1;
      length = 0;
      failures = 0;
      hung.clear();
    }
  }

  boolean isDue(LogStatus status) {
    return uncoveredBytes >= Math.max(intervalBytes, snapshotBytes)
        || outdatedOffset >= log.snapshotOffset()
        || (uncoveredBytes >= FULL_DISK_BYTES && freesFullDisk(status));
  }

  /**
   * Whether a snapshot would help to free a full disk. It may use at most half of the free space,
   * since a snapshot that fails would only exhaust the disks.
   */
  private boolean freesFullDisk(LogStatus status) {
    Optional<DiskSpace> disk = status.disk();
    return (!status.fullDisks().isEmpty() || (disk.isPresent() && disk.get().level().isFull()))
        && (disk.isEmpty() || snapshotBytes <= disk.get().freeBytes() / 2)
        && log.replica.trims().isLimited();
  }

  /** Whether this node should begin a snapshot now. */
  boolean isTurn(LogStatus status, long nextOffset, long nowNanos) {
    noteCommit();
    boolean isDue = isDue(status) && !isLastToRun();
    if (!isDue
        || log.snapshotOffset() >= nextOffset
        || !status.caughtUp()
        || status.leader().isEmpty()) {
      isWaiting = false;
      return false;
    }
    if (!isWaiting) {
      isWaiting = true;
      quietNanos = nowNanos;
    }
    long timeoutNanos = log.electionNanos();
    Backoff backoff =
        new Backoff(SILENT_TIMEOUTS * timeoutNanos, MAX_BACKOFF_TIMEOUTS * timeoutNanos);
    long turn = Math.floorMod(rank(status.leader().get()) - failures, log.peers().size() + 1L);
    long backoffNanos = beginOffset < 0 ? 0 : backoff.delayNanos(failures - 1L);
    return nowNanos - quietNanos >= backoffNanos + TURN_TIMEOUTS * turn * timeoutNanos;
  }

  /**
   * Whether saves have hung on all other nodes. This node must then not risk the last running state
   * machine.
   */
  private boolean isLastToRun() {
    return hung.size() > 1
        && !hung.contains(log.self().value())
        && log.peers().stream().allMatch(peer -> hung.contains(peer.value()));
  }

  private long rank(NodeId leader) {
    NodeId self = log.self();
    return log.peers().stream()
        .filter(
            member -> !member.equals(leader) && (self.equals(leader) || member.compareTo(self) < 0))
        .count();
  }
}
