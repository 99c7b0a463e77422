package io.raftlog.benchmarks.failover;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Waits for the first acknowledgement of an append that was called after a given time. An append
 * that was called earlier does not count, because the old leader may have acknowledged it.
 * Thread-safe.
 */
final class FirstAfter {
  private final CompletableFuture<Long> first = new CompletableFuture<>();
  private final long nanos;

  /**
   * Creates a waiter for appends called after {@code nanos}, a {@link System#nanoTime} value. On
   * Linux, all processes of a host share this clock.
   */
  FirstAfter(long nanos) {
    this.nanos = nanos;
  }

  void acknowledged(long calledNanos, long acknowledgedNanos) {
    if (calledNanos - nanos > 0) {
      first.complete(acknowledgedNanos);
    }
  }

  /** Returns the time of the acknowledgement. Blocks. */
  long await(long limitSeconds) throws InterruptedException, TimeoutException {
    try {
      return first.get(limitSeconds, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    } catch (TimeoutException e) {
      throw new TimeoutException("no append was acknowledged for " + limitSeconds + " s");
    }
  }
}
