package io.raftlog.table.internal;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * The time for which one term is valid. Thread-safe: the clock is read under the lock, so a lease
 * that any thread has seen expire is never extended.
 */
public final class Lease {
  private final long token;
  private final LongSupplier nanoTime;
  private final ReentrantLock lock = new ReentrantLock();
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

  public boolean isValid() {
    lock.lock();
    try {
      hasEnded |= nanoTime.getAsLong() - endNanos >= 0;
      return !hasEnded;
    } finally {
      lock.unlock();
    }
  }

  long endNanos() {
    lock.lock();
    try {
      return endNanos;
    } finally {
      lock.unlock();
    }
  }

  void extendTo(long nanos) {
    lock.lock();
    try {
      if (isValid()) {
        endNanos = nanos;
      }
    } finally {
      lock.unlock();
    }
  }

  void end() {
    lock.lock();
    try {
      hasEnded = true;
    } finally {
      lock.unlock();
    }
  }
}
