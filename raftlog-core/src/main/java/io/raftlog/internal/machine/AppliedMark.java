package io.raftlog.internal.machine;

import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.tables.Subscribed;
import java.util.concurrent.CompletableFuture;

/**
 * Records in the log the highest offset up to which any node's state machine has applied the
 * commands. An operator may skip a command that makes every state machine throw. This offset,
 * called the mark, prevents skipping a command whose result a caller has already received. A
 * restarted state machine does not remember what it applied earlier, so if a new application
 * release threw on such a command, all nodes would otherwise confirm the skip (see {@link Skips}).
 * Used only by the apply thread, except for {@link #write}.
 *
 * <p>The mark is stored as the committed offset of the internal subscription {@link
 * SubscriptionId#APPLIED}. It therefore occupies no record.
 */
final class AppliedMark {
  /**
   * Added to the offset when the mark is stored. The subscription's committed offset then lies
   * beyond all records, so it does not block trimming.
   */
  private static final long BEYOND_ALL_RECORDS = 1L << 62;

  /**
   * The time, in election timeouts, from applying a command until the leader writes the mark.
   * Followers wait 1.5 times as long.
   */
  private static final int PAUSE_TIMEOUTS = 4;

  private final MachineLog log;
  private CompletableFuture<?> writing = CompletableFuture.completedFuture(true);
  private long seenOffset;
  private boolean isBehind;
  private long sinceNanos;

  /** The offset after the last command whose effect a caller on this node may have seen. */
  private volatile long appliedOffset;

  AppliedMark(MachineLog log) {
    this.log = log;
  }

  /**
   * Returns the offset before which every command has been applied on at least one node. Any thread
   * may call this.
   */
  static long offsetIn(MachineLog log) {
    Subscribed mark = log.replica.positions().get(SubscriptionId.APPLIED);
    return mark == null ? 0 : mark.position() - BEYOND_ALL_RECORDS;
  }

  void applied(long endOffset) {
    appliedOffset = endOffset;
  }

  /** Writes the mark if a write is due. Returns the nanoseconds until the next write is due. */
  long work(boolean leads, long nowNanos) {
    long marked = offsetIn(log);
    if (!isBehind || marked != seenOffset) {
      seenOffset = marked;
      sinceNanos = nowNanos;
    }
    isBehind = isWanted();
    long pause = PAUSE_TIMEOUTS * log.electionNanos() * (leads ? 2 : 3) / 2;
    if (isBehind && nowNanos - sinceNanos >= pause) {
      sinceNanos = nowNanos;
      writing = writing.isDone() ? write() : writing;
    }
    return isBehind ? sinceNanos + pause - nowNanos : Long.MAX_VALUE;
  }

  /**
   * Whether the stored mark is behind what this node has applied. Always false for the internal
   * catalog log, which needs no mark because its commands cannot be skipped.
   */
  private boolean isWanted() {
    return appliedOffset > offsetIn(log) && log.config.isApplicationLog();
  }

  /**
   * Advances the stored mark immediately, if it is behind what this node has applied. Any thread
   * may call this.
   */
  CompletableFuture<?> write() {
    if (!isWanted()
        || log.snapshotOffset() == MachineLog.UNCLAIMED
        || log.replica.status().leader().isEmpty()) {
      return CompletableFuture.completedFuture(true);
    }
    long position = BEYOND_ALL_RECORDS + appliedOffset;
    Subscribed mark = log.replica.positions().get(SubscriptionId.APPLIED);
    return log.replica
        .appends()
        .append(
            mark == null
                ? new ControlRun.Claim(SubscriptionId.APPLIED, 0, log.ports.nonce(), position)
                : new ControlRun.Position(SubscriptionId.APPLIED, mark.generation(), position));
  }
}
