package io.raftlog.internal.machine;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Measures how far a state machine lags behind its log, in time. Under load some records are always
 * waiting, so this class notes the log's end offset and measures how long the state machine takes
 * to reach that offset. The apply thread reports the start and end of each round, which is one
 * iteration of its loop. Any thread may read the delay, even while a round is stuck.
 */
final class Delay {
  /**
   * A measurement in progress.
   *
   * @param target the offset to reach
   * @param tookNanos the result of the previous measurement, if records have been waiting ever
   *     since
   */
  private record Measurement(long target, long sinceNanos, long tookNanos) {}

  private volatile @Nullable Measurement open;
  private volatile long roundNanos;
  private volatile boolean isInRound;
  private volatile long advancedNanos;
  private long reachedOffset = -1;

  void beginRound(long endOffset, long nowNanos) {
    roundNanos = nowNanos;
    isInRound = true;
    if (open == null) {
      open = new Measurement(endOffset, nowNanos, 0);
    }
  }

  /**
   * Ends a round, and completes the measurement if its target offset was reached. The measurement
   * continues while a save or a restore pauses the state machine ({@code isHeld}), since a new
   * command would have to wait too.
   */
  void endRound(boolean isHeld, long nextOffset, long endOffset, long nowNanos) {
    isInRound = false;
    if (nextOffset != reachedOffset) {
      reachedOffset = nextOffset;
      advancedNanos = nowNanos;
    }
    Measurement last = open;
    if (last != null && !isHeld && nextOffset >= last.target()) {
      open =
          nextOffset >= endOffset
              ? null
              : new Measurement(endOffset, nowNanos, nowNanos - last.sinceNanos());
    }
  }

  Duration at(long nowNanos) {
    Measurement last = open;
    return Duration.ofNanos(
        last == null ? 0 : Math.max(last.tookNanos(), nowNanos - last.sinceNanos()));
  }

  /** Whether a round that applied records has ended within the given time. */
  boolean hasAdvancedWithin(Duration time, long nowNanos) {
    return nowNanos - advancedNanos < time.toNanos();
  }

  /** Whether a round is in progress and has lasted at least {@code forNanos}. */
  boolean isStuck(long forNanos, long nowNanos) {
    return isInRound && nowNanos - roundNanos >= forNanos;
  }
}
