package io.raftlog.internal.support;

import io.raftlog.BackpressureException;
import io.raftlog.ModuleWaits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Unwraps failures: a dependent stage wraps them in {@code CompletionException}, but callers should
 * get the failure itself.
 */
public final class Futures {
  private Futures() {}

  /**
   * Returns a future with the same result as {@code stage}, whose failure is not wrapped in a
   * {@code CompletionException}.
   */
  public static <T> CompletableFuture<T> unwrapped(CompletableFuture<T> stage) {
    return unwrapped(stage, Runnable::run);
  }

  /** Like {@link #unwrapped(CompletableFuture)}, but completes the future on an executor. */
  public static <T> CompletableFuture<T> unwrapped(CompletableFuture<T> stage, Executor executor) {
    CompletableFuture<T> future = new CompletableFuture<>();
    forward(stage, future, executor);
    return future;
  }

  /** Completes a future with a stage's result, or with the cause of its failure. */
  public static <T> void forward(
      CompletableFuture<T> stage, CompletableFuture<T> future, Executor executor) {
    var unused =
        stage.whenCompleteAsync(
            (value, thrown) -> {
              if (thrown == null) {
                future.complete(value);
              } else {
                future.completeExceptionally(cause(thrown));
              }
            },
            executor);
  }

  /** Whether a call was rejected immediately because too much is in flight. */
  public static boolean isRejected(CompletableFuture<?> called) {
    Throwable failure = failureOf(called);
    return failure != null && cause(failure) instanceof BackpressureException;
  }

  /** The failure of a future; null if it has none so far. */
  public static @Nullable Throwable failureOf(CompletableFuture<?> future) {
    return future.isCompletedExceptionally()
        ? ModuleWaits.join(future.handle((value, thrown) -> thrown))
        : null;
  }

  /** Returns the cause of a {@code CompletionException}, and any other exception unchanged. */
  public static Throwable cause(Throwable thrown) {
    @Nullable Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
    return cause == null ? thrown : cause;
  }
}
