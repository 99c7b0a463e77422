package io.raftlog.rocksdb;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides how long a job rests between its moves, because appends wait while the writer runs an
 * {@link EntryMove}. Reclaiming, gathering and erasing each have an instance, so that none can
 * starve another. Owned by the reclaimer thread.
 *
 * <p>A job rests seven times as long as its moves took. It does not rest while the disk is low on
 * space, or if nothing was appended since its last move began. Skipped rests add up, so that
 * infrequent appends do not each find a move in progress.
 *
 * <p>One rest lasts at most five seconds. Reclaiming does not rest until it has copied four times
 * as many bytes as were appended meanwhile. A sparse file is less than 80% live, so at that pace
 * moves free space as fast as a busy queue uses it.
 */
final class MovePacer {
  /** Moves take one part in this many of the writer's time. */
  private static final int TIME_SHARE_DIVISOR = 8;

  /** Limits the rest after a stalled disk, or after many moves without appends. */
  private static final long MAX_REST_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** A sparse file is less than 80% live, so copying this many bytes frees at least one byte. */
  private static final int COPIED_BYTES_PER_FREED_BYTE = 4;

  private final LongSupplier clockNanos;
  private final LongSupplier appendedBytes;
  private final BooleanSupplier isDiskShort;
  private long restEndNanos;
  private long appendedBytesBeforeMove;

  /**
   * The value of {@code appendedBytes} at which appends have used up the space that moves freed.
   */
  private long breakEvenBytes;

  /**
   * Creates a pacer that allows a move immediately.
   *
   * @param appendedBytes the total size of the appends that were submitted to the writer
   */
  MovePacer(LongSupplier clockNanos, LongSupplier appendedBytes, BooleanSupplier isDiskShort) {
    this.clockNanos = clockNanos;
    this.appendedBytes = appendedBytes;
    this.isDiskShort = isDiskShort;
    reset();
  }

  /** Forgets the earlier moves and appends, because the job has finished its earlier work. */
  void reset() {
    restEndNanos = clockNanos.getAsLong();
    breakEvenBytes = appendedBytes.getAsLong();
  }

  /** Runs a move of the given size, and schedules the rest that follows. */
  void runMove(long bytes, Runnable move) {
    breakEvenBytes =
        Math.min(breakEvenBytes, appendedBytes.getAsLong()) + bytes / COPIED_BYTES_PER_FREED_BYTE;
    var unused =
        run(
            () -> {
              move.run();
              return true;
            });
  }

  /** Runs work that frees no space, schedules the rest that follows, and returns the result. */
  <T> T run(Supplier<T> work) {
    appendedBytesBeforeMove = appendedBytes.getAsLong();
    long start = clockNanos.getAsLong();
    long skippedNanos = Math.max(0, restEndNanos - start);
    T result = work.get();
    long end = clockNanos.getAsLong();
    restEndNanos =
        end + Math.min(MAX_REST_NANOS, skippedNanos + (TIME_SHARE_DIVISOR - 1) * (end - start));
    return result;
  }

  /** Returns the time until the next move may begin, or 0 if it may begin now. */
  long restNanos() {
    if (isDiskShort.getAsBoolean() || appendedBytes.getAsLong() == appendedBytesBeforeMove) {
      return 0;
    }
    return Math.max(0, restEndNanos - clockNanos.getAsLong());
  }

  /**
   * Like {@link #restNanos}, but returns 0 while appends may have used more space than the moves
   * have freed. Otherwise a busy queue could leave sparse files behind faster than they are
   * compacted.
   */
  long restNanosUnlessBehind() {
    return appendedBytes.getAsLong() > breakEvenBytes ? 0 : restNanos();
  }
}
