package io.raftlog.internal.backup.folder;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a member writes the next point. The member that wrote the newest point continues
 * after one interval. The others take over after two intervals, a quarter of an interval apart.
 * This needs no election, and also works if each member has a folder of its own. Immutable.
 *
 * <p>Wall clocks only date a point within the time between two looks at the folder, so a skewed
 * clock cannot make a stale folder look fresh for long.
 *
 * @param newest the newest point at the last look
 * @param pointNanos when the run of that point began, by this member's monotonic clock
 * @param firstNanos the time of the first look
 * @param lookNanos the time of the last look
 */
record Turn(@Nullable Point newest, long pointNanos, long firstNanos, long lookNanos) {
  private static final long MAX_AGE_MILLIS = TimeUnit.DAYS.toMillis(36_500);

  /** Returns the state after a look at the folder. {@code last} is null for the first look. */
  static Turn after(@Nullable Turn last, @Nullable Point point, long nowNanos, long nowMillis) {
    long millis = point == null ? MAX_AGE_MILLIS : nowMillis - point.completeMillis();
    long age = TimeUnit.MILLISECONDS.toNanos(Math.max(0, Math.min(millis, MAX_AGE_MILLIS)));
    if (last == null) {
      return new Turn(point, nowNanos - age, nowNanos, nowNanos);
    }
    boolean isNew =
        point != null && (last.newest == null || !point.file().equals(last.newest.file()));
    long pointNanos = isNew ? nowNanos - Math.min(age, nowNanos - last.lookNanos) : last.pointNanos;
    return new Turn(point, pointNanos, last.firstNanos, nowNanos);
  }

  /**
   * Returns the time from the last look until a member's next run; zero or less if it is due.
   *
   * @param isWriter whether the member wrote the newest point
   * @param rank the member's position among the members, from 0
   */
  long delayNanos(boolean isWriter, int rank, long intervalNanos) {
    long next = pointNanos + intervalNanos - lookNanos;
    return isWriter
        ? next
        : Math.max(next + intervalNanos, firstNanos - lookNanos) + rank * intervalNanos / 4;
  }
}
