package io.raftlog.internal.machine;

import java.time.Duration;

/**
 * Measures how long work waits for a machine. Under load some records always wait, so it times how
 * long the machine takes to reach the end that its log had at some moment. The machine's thread
 * reports its rounds; any thread asks, also while a round does not end.
 */
final class Delay {
  private boolean isInRound;
  private long roundNanos;

  /** The open measurement: whether there is one, the offset to reach, and since when. */
  private boolean isMeasuring;

  private long target;
  private long sinceNanos;

  /** The result of the last measurement, if more records have waited since. */
  private long tookNanos;

  synchronized void beginRound(long endOffset, long nowNanos) {
    isInRound = true;
    roundNanos = nowNanos;
    if (!isMeasuring) {
      measure(endOffset, nowNanos);
    }
  }

  /** A machine that is held, by a save or a restore, would not take a new command. */
  synchronized void endRound(boolean isHeld, long nextOffset, long endOffset, long nowNanos) {
    isInRound = false;
    if (!isHeld && nextOffset >= target) {
      tookNanos = nowNanos - sinceNanos;
      measure(endOffset, nowNanos);
      if (nextOffset >= endOffset) {
        isMeasuring = false;
        tookNanos = 0;
      }
    }
  }

  private void measure(long endOffset, long nowNanos) {
    isMeasuring = true;
    target = endOffset;
    sinceNanos = nowNanos;
  }

  synchronized Duration at(long nowNanos) {
    return Duration.ofNanos(isMeasuring ? Math.max(tookNanos, nowNanos - sinceNanos) : 0);
  }

  /** Whether the present round has lasted this long. */
  synchronized boolean isStuck(long forNanos, long nowNanos) {
    return isInRound && nowNanos - roundNanos >= forNanos;
  }
}
