package io.raftlog.netty;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Computes an exponential backoff with jitter for connection attempts. The upper bound doubles with
 * each attempt, up to a maximum. Each delay is random between half of that bound and the bound, so
 * that the members do not all reconnect to a restarted node at the same moment. Owned by its peer's
 * event loop.
 */
final class Backoff {
  private final long minNanos;
  private final long maxNanos;
  private long nextNanos;

  Backoff(Duration min, Duration max) {
    minNanos = min.toNanos();
    maxNanos = max.toNanos();
    nextNanos = minNanos;
  }

  /** The next delay, in nanoseconds. */
  long nextNanos() {
    long ceiling = nextNanos;
    nextNanos = Math.min(maxNanos, 2 * ceiling);
    return ThreadLocalRandom.current().nextLong(ceiling / 2, ceiling + 1);
  }

  /** Starts over with the shortest delay. */
  void reset() {
    nextNanos = minNanos;
  }
}
