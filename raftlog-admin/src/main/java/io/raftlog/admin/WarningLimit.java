package io.raftlog.admin;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits a warning that unauthenticated callers can trigger to one log line every 10 seconds.
 * Thread-safe.
 */
final class WarningLimit {
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final AtomicLong warnedNanos = new AtomicLong(System.nanoTime() - INTERVAL_NANOS);

  boolean tryAcquire() {
    long warned = warnedNanos.get();
    long now = System.nanoTime();
    return now - warned >= INTERVAL_NANOS && warnedNanos.compareAndSet(warned, now);
  }
}
