package io.raftlog.internal.shared;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Waits for futures without running other tasks. On a thread of a {@link ForkJoinPool}, {@link
 * CompletableFuture#get} and {@link CompletableFuture#join} run that thread's queued tasks. Those
 * tasks would see the caller's locks and thread-local values, and could delay it beyond its
 * timeout. These methods only wait, and let the pool add a thread meanwhile.
 */
public final class ModuleWaits {
  private ModuleWaits() {}

  /**
   * Waits like {@link Future#get()}.
   *
   * @param <T> the type of the result
   * @param future the future to wait for
   * @return the future's result
   * @throws InterruptedException if the calling thread is interrupted while it waits
   * @throws ExecutionException if the future has failed
   */
  public static <T extends @Nullable Object> T get(Future<T> future)
      throws InterruptedException, ExecutionException {
    if (future instanceof CompletableFuture<T> stage && wouldRunTasks(stage)) {
      block(stage, Long.MAX_VALUE);
    }
    return future.get();
  }

  /**
   * Waits like {@link Future#get(long, TimeUnit)}.
   *
   * @param <T> the type of the result
   * @param future the future to wait for
   * @param timeout the maximum time to wait
   * @param unit the unit of the timeout
   * @return the future's result
   * @throws InterruptedException if the calling thread is interrupted while it waits
   * @throws ExecutionException if the future has failed
   * @throws TimeoutException if the future is incomplete after the timeout
   */
  public static <T extends @Nullable Object> T get(Future<T> future, long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (future instanceof CompletableFuture<T> stage && wouldRunTasks(stage)) {
      block(stage, unit.toNanos(timeout));
      // Even a call that times out counts as a check of a write's future.
      return future.get(0, unit);
    }
    return future.get(timeout, unit);
  }

  /**
   * Waits like {@link CompletableFuture#join}. An interrupt does not end the wait, and stays set.
   *
   * @param <T> the type of the result
   * @param future the future to wait for
   * @return the future's result
   */
  public static <T extends @Nullable Object> T join(CompletableFuture<T> future) {
    boolean interrupted = false;
    while (wouldRunTasks(future)) {
      try {
        block(future, Long.MAX_VALUE);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return future.join();
  }

  private static boolean wouldRunTasks(CompletableFuture<?> future) {
    return ForkJoinTask.inForkJoinPool() && !future.isDone();
  }

  private static void block(CompletableFuture<?> future, long nanos) throws InterruptedException {
    Blocker blocker = new Blocker(new CountDownLatch(1), nanos);
    // Completing waitEnded detaches the callback, so polling a long-lived future leaks nothing.
    CompletableFuture<Boolean> waitEnded = new CompletableFuture<>();
    var unused =
        CompletableFuture.anyOf(future, waitEnded)
            .whenComplete((result, failure) -> blocker.done().countDown());
    try {
      ForkJoinPool.managedBlock(blocker);
    } catch (RejectedExecutionException poolIsAtItsThreadLimit) {
      blocker.block();
    } finally {
      waitEnded.complete(true);
    }
  }

  private record Blocker(CountDownLatch done, long nanos) implements ForkJoinPool.ManagedBlocker {
    @Override
    public boolean block() throws InterruptedException {
      var unused = done.await(nanos, TimeUnit.NANOSECONDS);
      return true;
    }

    @Override
    public boolean isReleasable() {
      return done.getCount() == 0;
    }
  }
}
