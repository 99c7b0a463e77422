package io.raftlog.internal.trim;

import io.raftlog.NodeId;
import io.raftlog.internal.core.RaftCore;
import io.raftlog.internal.log.CheckpointEncoder;
import io.raftlog.internal.log.LogApplier;
import io.raftlog.internal.log.Mark;
import io.raftlog.internal.log.Marks;
import io.raftlog.internal.log.ReplicaParts;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Writes checkpoints, so that a start replays few entries. The same write deletes the entries
 * before the log's start offset, so no entry goes before the tables that replace it are durable.
 * Owned by the loop thread.
 */
final class Checkpoints {
  /**
   * The most trimmed bytes that a leader keeps for a follower, in checkpoint intervals: 256 MiB.
   */
  private static final int HELD_INTERVALS = 8;

  /**
   * After this many election timeouts, entries are deleted even if they are smaller than a
   * checkpoint.
   */
  private static final int PATIENCE_TIMEOUTS = 120;

  private final ReplicaParts parts;
  private final RaftCore core;
  private final LogApplier applier;
  private final Holds holds;

  /** {@link LogApplier#appliedBytes} at the last checkpoint. */
  private long writtenBytes;

  private long writtenNanos;
  private long checkedNanos;

  /** The checkpoint that is being encoded. */
  private @Nullable CheckpointEncoder encoder;

  Checkpoints(ReplicaParts parts, Holds holds, long nowNanos) {
    this.holds = holds;
    this.parts = parts;
    this.core = parts.core();
    this.applier = parts.applier();
    this.writtenNanos = nowNanos;
    this.checkedNanos = nowNanos;
  }

  void writeIfDue(long nowNanos) {
    long applied = applier.appliedBytes() - writtenBytes;
    if (encoder == null
        && (isDue(applied, parts.config().checkpointBytes()) || isDeletionDue(nowNanos))) {
      begin(nowNanos);
    }
    if (encoder != null) {
      write(encoder.step(parts), encoder.baseIndex());
    }
  }

  /** Writes a checkpoint before the replica closes, if anything was applied since the last. */
  void writeLast(long nowNanos) {
    if (applier.appliedBytes() > writtenBytes) {
      begin(nowNanos);
    }
    if (encoder != null) {
      write(encoder.finish(), encoder.baseIndex());
    }
  }

  private boolean isDue(long bytes, long interval) {
    return parts.journal().isCheckpointDue(bytes, interval)
        && (!parts.journal().areCheckpointsLarge() || isOwnTurn());
  }

  /** Members take turns of one checkpoint interval, so that a large checkpoint delays no quorum. */
  private boolean isOwnTurn() {
    NodeId self = core.config().self();
    long rank = core.peers().stream().filter(peer -> peer.compareTo(self) < 0).count();
    long turn = applier.marks().last().bytes() / parts.config().checkpointBytes();
    return Math.floorMod(turn, core.peers().size() + 1) == rank;
  }

  private boolean isDeletionDue(long nowNanos) {
    long timeout = core.config().electionTimeoutNanos();
    if (nowNanos - checkedNanos < timeout) {
      return false;
    }
    checkedNanos = nowNanos;
    long freed = nextBase(nowNanos).bytes() - applier.marks().base().bytes();
    boolean isOverdue = (nowNanos - writtenNanos) / PATIENCE_TIMEOUTS >= timeout;
    return freed > 0
        && (isOverdue ? parts.journal().isCheckpointDue(Long.MAX_VALUE, 0) : isDue(freed, 0));
  }

  private void begin(long nowNanos) {
    if (applier.isRestoring()) {
      return;
    }
    Mark base = nextBase(nowNanos);
    if (base.index() > core.baseIndex()) {
      applier.marks().trimTo(base, core.termAt(base.index()));
      core.trimTo(base.index());
    }
    writtenBytes = applier.appliedBytes();
    writtenNanos = nowNanos;
    checkedNanos = nowNanos;
    encoder = applier.checkpoint().encoder();
  }

  /** Writes a finished checkpoint, unless a snapshot has replaced the log since it was begun. */
  private void write(@Nullable ByteBuffer checkpoint, long base) {
    if (checkpoint == null) {
      return;
    }
    encoder = null;
    if (base == applier.marks().base().index()) {
      parts.journal().writeCheckpoint(parts.storage(), checkpoint, base, core, applier.timeSteps());
    }
  }

  /**
   * Up to where entries may be deleted. A leader keeps what an answering follower still lacks, up
   * to a bound. Otherwise a follower that begins at the base would be behind it again after each
   * trim. A follower whose disk has no room is not waited for: a snapshot frees its disk. This
   * node's state machine is waited for like a follower, since its callers need the answers.
   */
  private Mark nextBase(long nowNanos) {
    Marks marks = applier.marks();
    Mark exported = marks.floor(Mark::index, holds.deletableIndex(nowNanos));
    long startOffset = applier.tables().trim().startOffset();
    if (startOffset == 0) {
      return marks.base();
    }
    Mark base = marks.floor(Mark::endOffset, startOffset);
    long heldFrom = base.bytes() - HELD_INTERVALS * parts.config().checkpointBytes();
    for (NodeId member : core.peers()) {
      if (!core.role().isPaused(member)
          && core.role().hasHeard(member, nowNanos - 2 * core.config().electionTimeoutNanos())) {
        Mark reached = marks.floor(Mark::index, core.role().matchIndex(member));
        if (reached.index() < base.index() && reached.bytes() >= heldFrom) {
          base = reached;
        }
      }
    }
    Mark read = marks.floor(Mark::endOffset, applier.machine().neededOffset());
    if (read.index() < base.index() && read.bytes() >= heldFrom) {
      base = read;
    }
    return exported.index() < base.index() ? exported : base;
  }
}
