package io.raftlog.internal.shared;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Limits a repeated action, usually a log line, to one per interval. Thread-safe. */
public final class RateLimit {
  private static final long NEVER = Long.MIN_VALUE;

  private final long intervalNanos;
  private final AtomicLong lastNanos;

  /** Creates a limit whose first action is due immediately. */
  public RateLimit(long intervalNanos) {
    this(intervalNanos, NEVER);
  }

  /** Creates a limit whose first action is due one interval after {@code startNanos}. */
  public RateLimit(long intervalNanos, long startNanos) {
    this.intervalNanos = intervalNanos;
    this.lastNanos = new AtomicLong(startNanos);
  }

  /**
   * Returns the usual limit for warnings: the first warning is logged immediately, and then at most
   * one every 10 s.
   */
  public static RateLimit forWarnings() {
    return new RateLimit(TimeUnit.SECONDS.toNanos(10));
  }

  /** Returns true for at most one caller per interval, and then starts the next interval. */
  public boolean isDue(long nowNanos) {
    long last = lastNanos.get();
    return (last == NEVER || nowNanos - last >= intervalNanos)
        && lastNanos.compareAndSet(last, nowNanos);
  }

  /** Restarts the interval, so that the next action is due one interval from now. */
  public void restart(long nowNanos) {
    lastNanos.set(nowNanos);
  }
}
