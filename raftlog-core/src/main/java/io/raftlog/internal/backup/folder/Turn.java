package io.raftlog.internal.backup.folder;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a member writes the next point. The member that wrote the newest point continues
 * after one interval. The others step in after two intervals, a quarter of an interval apart. No
 * member begins within two intervals of another member's {@link RunMarker}. This needs no election.
 * Immutable.
 *
 * <p>Wall clocks only date a file within the time between two looks at the folder, so a skewed
 * clock cannot make a stale folder look fresh for long.
 *
 * @param newest the newest point at the last look
 * @param pointNanos when the run of that point began, by this member's monotonic clock
 * @param markerMillis the time in the name of the newest marker of another member, or 0
 * @param markerNanos when that marker was written, by this member's monotonic clock
 * @param firstNanos the time of the first look
 * @param lookNanos the time of the last look
 */
record Turn(
    @Nullable Point newest,
    long pointNanos,
    long markerMillis,
    long markerNanos,
    long firstNanos,
    long lookNanos) {
  private static final long MAX_AGE_MILLIS = TimeUnit.DAYS.toMillis(36_500);

  /** Returns the state after a look at the folder. {@code last} is null for the first look. */
  static Turn after(
      @Nullable Turn last,
      @Nullable Point point,
      long markerMillis,
      long nowNanos,
      long nowMillis) {
    long age = toNanos(point == null ? MAX_AGE_MILLIS : nowMillis - point.completeMillis());
    long markerAge = toNanos(markerMillis == 0 ? MAX_AGE_MILLIS : nowMillis - markerMillis);
    if (last == null) {
      return new Turn(
          point, nowNanos - age, markerMillis, nowNanos - markerAge, nowNanos, nowNanos);
    }
    long sinceLook = nowNanos - last.lookNanos;
    boolean isNew =
        point != null && (last.newest == null || !point.file().equals(last.newest.file()));
    if (markerMillis > last.markerMillis) {
      markerAge = Math.min(markerAge, sinceLook);
    }
    return new Turn(
        point,
        isNew ? nowNanos - Math.min(age, sinceLook) : last.pointNanos,
        markerMillis,
        markerMillis == last.markerMillis ? last.markerNanos : nowNanos - markerAge,
        last.firstNanos,
        nowNanos);
  }

  private static long toNanos(long ageMillis) {
    return TimeUnit.MILLISECONDS.toNanos(Math.max(0, Math.min(ageMillis, MAX_AGE_MILLIS)));
  }

  /**
   * Returns for how long no point and no marker of another member had appeared at the last look.
   */
  long quietNanos() {
    return Math.min(lookNanos - pointNanos, lookNanos - markerNanos);
  }

  /**
   * Returns the time from the last look until a member's next run; zero or less if it is due.
   *
   * @param isWriter whether the member wrote the newest point, or is the one to write the first
   * @param rank the member's position among the members, from 0
   */
  long delayNanos(boolean isWriter, int rank, long intervalNanos) {
    long next = newest == null ? 0 : pointNanos + intervalNanos - lookNanos;
    long afterMarker = markerNanos + 2 * intervalNanos - lookNanos;
    return isWriter
        ? Math.max(next, afterMarker)
        : Math.max(Math.max(next + intervalNanos, afterMarker), firstNanos - lookNanos)
            + rank * intervalNanos / 4;
  }
}
