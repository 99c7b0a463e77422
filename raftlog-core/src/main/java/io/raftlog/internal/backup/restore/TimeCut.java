package io.raftlog.internal.backup.restore;

import static io.raftlog.internal.backup.restore.RestoreTime.SKEW_MILLIS;

import io.raftlog.internal.format.entry.EntryHeader;
import java.util.concurrent.TimeUnit;

/**
 * Finds the entry with which a log ends at a time: the last entry whose timestamp is not after the
 * time, unless a slow clock has stamped it. Owned by one thread.
 */
final class TimeCut {
  private final long millis;
  private long index;

  /** The timestamp of the entry at {@link #index}. */
  private long cutMillis;

  private long previousMillis;

  /** Whether the timestamps have stepped back by over ten minutes since the cut. */
  private boolean hasSteppedBack;

  /** The log times of the first and the last entry after the cut. */
  private long firstNanos;

  private long lastNanos;

  /** Begins with an entry that the restore includes in any case. */
  TimeCut(long millis, long index, long timestamp) {
    this.millis = millis;
    this.index = index;
    this.cutMillis = timestamp;
    this.previousMillis = timestamp;
  }

  /**
   * Adds the next entry.
   *
   * @param notBeforeMillis the time of a restore point that lacks the entry, or 0
   */
  void add(EntryHeader entry, long notBeforeMillis) {
    long stamp = entry.timestamp();
    hasSteppedBack |= stamp + SKEW_MILLIS < previousMillis;
    previousMillis = stamp;
    boolean isSlow =
        (hasSteppedBack && stamp < cutMillis && cutMillis <= millis)
            || stamp + SKEW_MILLIS < notBeforeMillis;
    lastNanos = entry.logTimeNanos();
    if (stamp <= millis && !isSlow) {
      index = entry.index();
      cutMillis = stamp;
      hasSteppedBack = false;
      firstNanos = lastNanos;
    } else if (entry.index() == index + 1) {
      firstNanos = lastNanos;
    }
  }

  /** Whether ten minutes of log time have brought no entry that moves the cut. */
  boolean isFinal() {
    return lastNanos - firstNanos > TimeUnit.MILLISECONDS.toNanos(SKEW_MILLIS);
  }

  long index() {
    return index;
  }
}
