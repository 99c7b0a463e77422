package io.raftlog.internal.machine;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long work waits for a machine. Under load some records always wait, so it times how
 * long the machine takes to reach the end that its log had at some moment. The machine's thread
 * reports its rounds; any thread asks, also while a round does not end.
 */
final class Delay {
  /**
   * An open measurement.
   *
   * @param target the offset to reach
   * @param tookNanos the result of the one before, if records have waited ever since
   */
  private record Measurement(long target, long sinceNanos, long tookNanos) {}

  private volatile @Nullable Measurement open;
  private volatile long roundNanos;
  private volatile boolean isInRound;

  void beginRound(long endOffset, long nowNanos) {
    roundNanos = nowNanos;
    isInRound = true;
    if (open == null) {
      open = new Measurement(endOffset, nowNanos, 0);
    }
  }

  /** A machine that is held, by a save or a restore, would not take a new command. */
  void endRound(boolean isHeld, long nextOffset, long endOffset, long nowNanos) {
    isInRound = false;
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

  /** Whether the present round has lasted this long. */
  boolean isStuck(long forNanos, long nowNanos) {
    return isInRound && nowNanos - roundNanos >= forNanos;
  }
}
