package io.raftlog.internal.support;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Limits a repeated log line to one per 10 s. Any thread. */
public final class LogLineLimiter {
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final AtomicLong saidNanos = new AtomicLong(System.nanoTime() - INTERVAL_NANOS);

  /** True for one caller in ten seconds. */
  public boolean isDue() {
    long now = System.nanoTime();
    long said = saidNanos.get();
    return now - said >= INTERVAL_NANOS && saidNanos.compareAndSet(said, now);
  }
}
