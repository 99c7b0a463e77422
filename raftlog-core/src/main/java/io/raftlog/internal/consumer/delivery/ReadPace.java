package io.raftlog.internal.consumer.delivery;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.raftlog.internal.consumer.call.Timings;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.Predicate;

/**
 * Keeps a slice with a backlog close to the slices behind it, so that they share one scan of the
 * log. Slices have different numbers of records, and would otherwise drift apart until each scanned
 * alone. Used only by the serial tasks of its {@code GroupConsumer}.
 *
 * <p>A slice delays its next read while a slice just behind it is still working. Two exceptions
 * keep the slices independent:
 *
 * <ul>
 *   <li>A <i>quiet</i> slice, for which a whole read has had no record, does not wait. A quiet key
 *       therefore passes the backlog of the other slices.
 *   <li>The wait ends after {@link #MAX_SLOWDOWN} times the time that a typical waiting slice
 *       needed for its records. A slow or hung slice thus falls behind by {@link #MAX_READS_BEHIND}
 *       reads, after which no slice waits for it.
 * </ul>
 */
final class ReadPace {
  private static final int MAX_SLOWDOWN = 3;

  /** A shorter difference between two slices is usually due to the scheduling of their threads. */
  private static final long MIN_WAIT_NANOS = MILLISECONDS.toNanos(5);

  /** About as many reads as a member's cache of stored entries holds. */
  private static final int MAX_READS_BEHIND = 4;

  /** The time for a very short read is mostly overhead, so it is scaled by at most this factor. */
  private static final int MAX_SCALE = 4;

  private static final long UNFINISHED = -1;

  /** The most offsets that a recent read has covered. A read ends early where the cache does. */
  private long readOffsets;

  private long lastOffsets;

  /** The offsets that the slice has read since the last read with a record for it. */
  private long emptyOffsets;

  private long receivedNanos;

  /** The time from the slice's last read until it had no records left, scaled to a whole read. */
  private long busyNanos;

  /** Notes a read that has moved the slice's cursor by a number of offsets. */
  void received(boolean hasRecords, long offsets, long nowNanos) {
    readOffsets = Math.max(offsets, readOffsets - readOffsets / 8);
    lastOffsets = offsets;
    emptyOffsets = hasRecords ? 0 : emptyOffsets + offsets;
    receivedNanos = nowNanos;
    busyNanos = UNFINISHED;
  }

  /** Notes that the slice has no records left. */
  void finished(long nowNanos) {
    if (busyNanos == UNFINISHED) {
      double scale = Math.min(MAX_SCALE, (double) readOffsets / lastOffsets);
      busyNanos = (long) (scale * (nowNanos - receivedNanos));
    }
  }

  /** Lets a slice that has discarded its records read again without waiting. */
  void reset() {
    emptyOffsets = readOffsets;
  }

  boolean isQuiet() {
    return emptyOffsets >= readOffsets;
  }

  /**
   * Returns the longest time by which a slice that is not quiet must delay its next read, or 0.
   *
   * @param hasSpace whether a slice could share a read now
   */
  static long delayNanos(
      Slice slice, Collection<Slice> slices, Predicate<Slice> hasSpace, long nowNanos) {
    long[] busyNanos = new long[slices.size()];
    long reach = Math.min(SliceReads.NEAR_OFFSETS, MAX_READS_BEHIND * slice.pace.readOffsets);
    int finished = 0;
    boolean isAnyBehind = false;
    for (Slice other : slices) {
      long distance = slice.cursor() - other.cursor();
      if (distance < 0 || distance >= reach) {
        continue;
      }
      if (other.hasRecords()) {
        isAnyBehind |= other.isWorking() && (distance > 0 || !hasSpace.test(other));
      } else if (!other.pace.isQuiet()) {
        busyNanos[finished++] = other.pace.busyNanos;
      }
    }
    if (!isAnyBehind || finished == 0) {
      return isAnyBehind ? Timings.TICK_NANOS : 0;
    }
    Arrays.sort(busyNanos, 0, finished);
    long maxNanos = Math.max(MIN_WAIT_NANOS, MAX_SLOWDOWN * busyNanos[finished / 2]);
    return Math.max(0, maxNanos - (nowNanos - slice.pace.receivedNanos));
  }
}
