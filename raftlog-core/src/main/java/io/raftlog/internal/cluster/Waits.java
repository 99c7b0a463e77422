package io.raftlog.internal.cluster;

import io.raftlog.BackpressureException;
import io.raftlog.RaftLogException;
import io.raftlog.internal.cluster.catalog.Catalog;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.internal.support.Futures;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets calls wait for conditions, which the cluster thread checks repeatedly by calling {@link
 * #work}. Any thread may call the other methods.
 */
final class Waits {
  /** The maximum number of pending user calls. */
  private static final int MAX_CALLS = 2 * Catalog.MAX_LOGS;

  private record Wait<T>(Supplier<Optional<T>> condition, CompletableFuture<T> future) {
    boolean ends() {
      try {
        condition.get().ifPresent(future::complete);
      } catch (RuntimeException e) {
        future.completeExceptionally(e);
      }
      return future.isDone();
    }
  }

  private final Callbacks callbacks;
  private final Runnable wakeUp;
  private final Queue<Wait<?>> waits = new ConcurrentLinkedQueue<>();
  private final Semaphore permits = new Semaphore(MAX_CALLS);
  private volatile @Nullable RaftLogException closed;

  Waits(Callbacks callbacks, Runnable wakeUp) {
    this.callbacks = callbacks;
    this.wakeUp = wakeUp;
  }

  /**
   * Starts a user's call, unless too many calls are pending. The returned future completes on the
   * callback executor, and its failure is not wrapped in a {@code CompletionException}.
   */
  <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> steps) {
    RaftLogException rejection = closed;
    if (rejection != null) {
      return CompletableFuture.failedFuture(rejection);
    }
    if (!permits.tryAcquire()) {
      return CompletableFuture.failedFuture(
          new BackpressureException(
              "too many pending calls about logs and members (limit %s); retry when some have completed"
                  .formatted(MAX_CALLS)));
    }
    return Futures.unwrapped(
        steps.get().whenComplete((value, thrown) -> permits.release()), callbacks);
  }

  /** Completes when the condition has a value, and fails when it throws. */
  <T> CompletableFuture<T> until(Supplier<Optional<T>> condition) {
    Wait<T> wait = new Wait<>(condition, new CompletableFuture<>());
    waits.add(wait);
    RaftLogException rejection = closed;
    if (rejection != null) {
      close(rejection);
    }
    wakeUp.run();
    return wait.future();
  }

  /** Checks all conditions. Returns whether calls are still waiting. */
  boolean work() {
    waits.removeIf(Wait::ends);
    return !waits.isEmpty();
  }

  /** Fails all pending and future calls. */
  void close(RaftLogException cause) {
    closed = cause;
    for (Wait<?> wait = waits.poll(); wait != null; wait = waits.poll()) {
      wait.future().completeExceptionally(cause);
    }
  }
}
