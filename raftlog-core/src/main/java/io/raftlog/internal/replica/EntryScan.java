package io.raftlog.internal.replica;

import io.raftlog.internal.core.RaftCore;
import io.raftlog.internal.replica.append.AppendFailures;
import io.raftlog.internal.replica.log.BackgroundRead;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.ReplicaParts;
import java.util.concurrent.Executor;

/**
 * Scrubs the log: reads all stored entries periodically, so that corruption is repaired while
 * another member still has an intact copy. An entry that cannot be repaired is logged, and does not
 * stop the replica. Owned by the loop thread; the storage is read on a background thread.
 *
 * <p>A pass takes the same time for a log of any size. A node therefore reads all its data once per
 * pass, a week by default, however many logs it has.
 */
final class EntryScan {
  /**
   * The time between two steps of the scan, in election timeouts. Even an idle, suspended replica
   * runs at least this often.
   */
  private static final int STEP_TIMEOUTS = 120;

  /**
   * The number of steps in one pass over the log. With the default election timeout, a pass takes a
   * week.
   */
  private static final int STEPS = 7 * 24 * 60;

  private final ReplicaParts parts;
  private final RaftCore core;
  private final BackgroundRead reads;

  /**
   * The next entry to read in this pass. The pass ends before {@link #toIndex}, which is 0 until
   * the first pass begins.
   */
  private long fromIndex;

  private long toIndex;

  /**
   * How far the scan is behind its schedule, as a number of entries multiplied by {@link #STEPS}.
   * Negative if the last read returned more entries than were due.
   */
  private long due;

  private long steppedNanos;

  /** Whether this pass runs without pauses. */
  private boolean isUrgent;

  /** The number of unreadable entries in this pass. */
  private long unreadable;

  EntryScan(ReplicaParts parts, Executor disk, long nowNanos) {
    this.parts = parts;
    this.core = parts.core();
    this.reads = new BackgroundRead(parts, disk, true);
    this.steppedNanos = nowNanos;
  }

  /** Begins a pass at full speed, since one corrupt entry often means that there are more. */
  void checkAll() {
    if (!isUrgent) {
      isUrgent = true;
      begin(0);
    }
  }

  boolean isUrgent() {
    return isUrgent;
  }

  void work(long nowNanos) {
    long stepNanos = STEP_TIMEOUTS * core.config().electionTimeoutNanos();
    if (nowNanos - steppedNanos >= stepNanos) {
      long steps = (nowNanos - steppedNanos) / stepNanos;
      steppedNanos += steps * stepNanos;
      due =
          Math.min(
              due + durableCommittedEntries() * Math.min(steps, STEPS),
              durableCommittedEntries() * STEPS);
    }
    if (!isUrgent && due < STEPS) {
      return;
    }
    if (toIndex == 0) {
      // Start the first pass at an arbitrary entry. Otherwise a node that restarts daily would
      // never reach the end.
      begin(Math.floorMod(parts.config().session(), STEPS) * durableCommittedEntries() / STEPS);
    }
    fromIndex = Math.max(fromIndex, core.baseIndex() + 1);
    if (fromIndex >= toIndex) {
      end();
      return;
    }
    long index = fromIndex;
    reads.tryRead(index, entries -> onScanned(index, entries.size()), cause -> skip(index, cause));
  }

  private long durableCommittedEntries() {
    return Math.max(0, Math.min(core.commitIndex(), core.durableIndex()) - core.baseIndex());
  }

  private void begin(long skippedEntries) {
    fromIndex = core.baseIndex() + 1 + skippedEntries;
    toIndex = core.baseIndex() + 1 + durableCommittedEntries();
    unreadable = 0;
  }

  private void onScanned(long index, int entries) {
    if (index == fromIndex) { // Ignore the read if another pass began while it was in progress.
      fromIndex += entries;
      due -= isUrgent ? 0 : (long) entries * STEPS;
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
    isUrgent = false;
    begin(0);
  }
}
