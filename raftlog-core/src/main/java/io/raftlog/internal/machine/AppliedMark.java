package io.raftlog.internal.machine;

import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.tables.Subscribed;
import java.util.concurrent.CompletableFuture;

/**
 * Records in the log the highest offset up to which any state machine has applied the commands. A
 * restarted state machine does not remember its results. Without this mark, a new release that
 * throws on an already answered command would confirm its skip on all nodes. Owned by the state
 * machine's thread, except for {@link #write}.
 *
 * <p>The mark is the committed offset of {@link SubscriptionId#APPLIED}. It therefore occupies no
 * record, and earlier versions preserve it without understanding it.
 */
final class AppliedMark {
  /** Added to the offset, so that the subscription does not block trimming. */
  private static final long BEYOND_ALL_RECORDS = 1L << 62;

  /**
   * Election timeouts between applying a command and the leader's write of the mark. Followers wait
   * 1.5 times as long.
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

  /** The offset before which all commands were applied by some state machine. Any thread. */
  static long offsetIn(MachineLog log) {
    Subscribed mark = log.replica.positions().get(SubscriptionId.APPLIED);
    return mark == null ? 0 : mark.position() - BEYOND_ALL_RECORDS;
  }

  void applied(long endOffset) {
    appliedOffset = endOffset;
  }

  /** Writes the mark when it is due. Returns the nanoseconds until then. */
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
   * Whether the mark is behind. The catalog needs no mark, because its commands cannot be skipped.
   */
  private boolean isWanted() {
    return appliedOffset > offsetIn(log) && log.config.isOfUser();
  }

  /** Moves the mark now, if it is behind. Any thread. */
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
