package io.raftlog.table.shedlock;

import io.raftlog.internal.shared.ModuleWaits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Waits for the table despite interrupts, so that a job that a shutdown has interrupted still
 * unlocks.
 */
final class TimedWaits {
  private TimedWaits() {}

  /** Waits like {@link CompletableFuture#join}, but with a timeout. An interrupt stays set. */
  static <T> T join(CompletableFuture<T> future, long timeout, TimeUnit unit)
      throws TimeoutException {
    long beginNanos = System.nanoTime();
    boolean isInterrupted = false;
    try {
      while (true) {
        try {
          long nanos = unit.toNanos(timeout) - (System.nanoTime() - beginNanos);
          return ModuleWaits.get(future, nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
          isInterrupted = true;
        }
      }
    } catch (ExecutionException e) {
      throw new CompletionException(e.getCause());
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
