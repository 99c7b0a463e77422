package io.raftlog.internal.support;

import java.util.concurrent.TimeUnit;

/** An exponential backoff: the delay doubles with each retry, up to a maximum. Immutable. */
public record Backoff(long firstNanos, long maxNanos) {
  public static Backoff ofMillis(long first, long max) {
    return new Backoff(TimeUnit.MILLISECONDS.toNanos(first), TimeUnit.MILLISECONDS.toNanos(max));
  }

  /** Returns the delay before the next retry. A negative count is treated as zero. */
  public long delayNanos(long earlierRetries) {
    long doublings = Math.min(Math.max(0, earlierRetries), Long.SIZE - 1);
    return firstNanos > (maxNanos >> doublings) ? maxNanos : firstNanos << doublings;
  }
}
