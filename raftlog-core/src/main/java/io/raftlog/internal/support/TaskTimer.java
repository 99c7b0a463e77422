package io.raftlog.internal.support;

import io.raftlog.internal.shared.ModuleWaits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The monotonic clock and the timer of a node or client. The simulator replaces both. Thread-safe.
 */
public interface TaskTimer {
  long nowNanos();

  /** Runs a task once, after a delay. The task must not block. */
  void execute(Runnable task, long delayNanos);

  /** Like {@link #execute}, but retries after the same delay while the task runs out of memory. */
  default void executeWithRetry(Runnable task, long delayNanos) {
    execute(task, delayNanos);
  }

  /**
   * Runs a task periodically. The task must not block or throw.
   *
   * @return an action that cancels the task
   */
  Runnable repeat(Runnable task, long intervalNanos);

  /** Waits for a future's result, with a timeout on this clock. Blocks the calling thread. */
  default <T> T await(CompletableFuture<T> future, long timeoutNanos)
      throws InterruptedException, ExecutionException, TimeoutException {
    return ModuleWaits.get(future, timeoutNanos, TimeUnit.NANOSECONDS);
  }

  /**
   * Waits for a future as a thread waits for a lock, and returns whether the future has completed.
   * Unlike {@link #await}, this adds no thread to a {@code ForkJoinPool}, where further threads
   * would only lengthen the lock's queue.
   */
  default boolean awaitLock(CompletableFuture<?> granted, long timeoutNanos)
      throws InterruptedException {
    CountDownLatch done = new CountDownLatch(1);
    var unused = granted.whenComplete((value, thrown) -> done.countDown());
    return done.await(timeoutNanos, TimeUnit.NANOSECONDS);
  }
}
