package io.raftlog.internal.replica;

import io.raftlog.internal.raft.RaftCore;
import io.raftlog.internal.replica.append.AppendFailures;
import io.raftlog.internal.replica.log.BackgroundRead;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.ReplicaParts;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Scrubs the log: reads all stored entries periodically, so that corruption is repaired while
 * another member still has an intact copy. An entry that cannot be repaired is logged, and does not
 * stop the replica. Owned by the loop thread; the storage is read on a background thread.
 *
 * <p>A pass takes the same time for a log of any size, so a node reads all its data about once a
 * week. The wall clock tells a starting replica how far the current pass has come, so restarts
 * neither reset the scan nor need stored state.
 *
 * <p>After a repair, one pass runs without pauses.
 */
final class EntryScan {
  /**
   * The time between two steps of the scan, in election timeouts. Even an idle, suspended replica
   * runs at least this often.
   */
  private static final int STEP_TIMEOUTS = 120;

  /**
   * The number of steps in one pass: 6.6 days with the default election timeout. It is not a whole
   * number of days, so that a service that is off every night does not miss the same entries in
   * every pass.
   */
  static final int STEPS = 9_533;

  /** A start goes back this many steps, to read what was due while the node was down. */
  private static final int OVERLAP_STEPS = 60;

  /** How much faster than its schedule the scan may read, after a start or when the log grows. */
  private static final int CATCH_UP_FACTOR = 2;

  private final ReplicaParts parts;
  private final RaftCore core;
  private final BackgroundRead reads;

  /** The next entry to read. */
  private long fromIndex;

  /** The entries before this index are due. */
  private long toIndex;

  /** The steps since this pass began. From {@link #STEPS} on, the pass only has to finish. */
  private long step;

  /** The number of entries that the scan may read before the next step. */
  private long allowance;

  private long steppedNanos;

  /** Whether this pass runs without pauses. */
  private boolean isUrgent;

  /** The number of unreadable entries in this pass. */
  private long unreadable;

  EntryScan(ReplicaParts parts, Executor disk, long wallMillis, long nowNanos) {
    this.parts = parts;
    this.core = parts.core();
    this.reads = new BackgroundRead(parts, disk, true);
    this.steppedNanos = nowNanos;
    long resumed =
        Math.floorMod(
            TimeUnit.MILLISECONDS.toNanos(wallMillis) / stepNanos() - OVERLAP_STEPS, STEPS);
    this.step = resumed + OVERLAP_STEPS;
    begin(resumed, step);
  }

  /** Begins a pass at full speed, since one corrupt entry often means that there are more. */
  void checkAll() {
    if (!isUrgent) {
      isUrgent = true;
      begin(0, STEPS);
    }
  }

  boolean isUrgent() {
    return isUrgent;
  }

  void work(long nowNanos) {
    long steps = (nowNanos - steppedNanos) / stepNanos();
    if (steps > 0) {
      advance(steps);
    }
    fromIndex = Math.max(fromIndex, core.baseIndex() + 1);
    if (fromIndex >= toIndex) {
      if (isUrgent || step >= STEPS) {
        end();
      }
    } else if (isUrgent || allowance > 0) {
      long index = fromIndex;
      reads.tryRead(
          index, entries -> onScanned(index, entries.size()), cause -> skip(index, cause));
    }
  }

  private void advance(long steps) {
    steppedNanos += steps * stepNanos();
    if (!isUrgent && step < STEPS) {
      toIndex = indexAt(step + steps);
    }
    step += steps;
    allowance = 1 + durableCommittedEntries() * Math.min(CATCH_UP_FACTOR * steps, STEPS) / STEPS;
  }

  private long stepNanos() {
    return STEP_TIMEOUTS * core.config().electionTimeoutNanos();
  }

  /** Returns the index that a pass should have reached after a number of steps. */
  private long indexAt(long steps) {
    return core.baseIndex() + 1 + durableCommittedEntries() * Math.min(steps, STEPS) / STEPS;
  }

  private long durableCommittedEntries() {
    return Math.max(0, Math.min(core.commitIndex(), core.durableIndex()) - core.baseIndex());
  }

  private void begin(long fromStep, long toStep) {
    fromIndex = indexAt(fromStep);
    toIndex = indexAt(toStep);
    unreadable = 0;
  }

  private void onScanned(long index, int entries) {
    if (index == fromIndex) { // Ignore the read if another pass began while it was in progress.
      fromIndex += entries;
      allowance -= entries;
    }
  }

  private void skip(long index, Throwable cause) {
    if (unreadable++ == 0 && !LogEntry.isCorruption(cause)) { // corruption is logged by EntryRepair
      parts
          .log()
          .error(
              "cannot read entry %s: %s. A read of it will stop this replica. Check this node's disk"
                  .formatted(index, AppendFailures.reason(cause)));
    }
    onScanned(index, 1);
  }

  private void end() {
    if (unreadable > 0) {
      parts
          .log()
          .warn("has checked its entries before %s: unreadable=%s".formatted(toIndex, unreadable));
    } else if (isUrgent) {
      parts.log().info("has checked its entries before %s: all are intact now".formatted(toIndex));
    }
    step %= STEPS;
    begin(isUrgent ? step : 0, step);
    isUrgent = false;
  }
}
