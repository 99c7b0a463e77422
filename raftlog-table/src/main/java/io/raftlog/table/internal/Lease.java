package io.raftlog.table.internal;

import java.util.function.LongSupplier;

/**
 * The time for which one term is valid. Thread-safe: the clock is read under the lock, so a lease
 * that any thread has seen expire is never extended.
 */
public final class Lease {
  private final long token;
  private final LongSupplier nanoTime;
  private long endNanos;
  private boolean hasEnded;

  Lease(long token, long endNanos, LongSupplier nanoTime) {
    this.token = token;
    this.endNanos = endNanos;
    this.nanoTime = nanoTime;
  }

  public long token() {
    return token;
  }

  public synchronized boolean isValid() {
    hasEnded |= nanoTime.getAsLong() - endNanos >= 0;
    return !hasEnded;
  }

  synchronized long endNanos() {
    return endNanos;
  }

  synchronized void extendTo(long nanos) {
    if (isValid()) {
      endNanos = nanos;
    }
  }

  synchronized void end() {
    hasEnded = true;
  }
}
