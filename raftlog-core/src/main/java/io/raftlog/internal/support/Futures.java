package io.raftlog.internal.support;

import io.raftlog.internal.shared.ModuleWaits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Unwraps failures: a dependent stage wraps them in {@code CompletionException}, but callers should
 * get the failure itself. Also passes cancellations on to reads, which a dependent stage does not
 * do.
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

  /**
   * Returns {@code result}, and cancels {@code read} if the result completes first, for example
   * through {@code cancel} or {@code orTimeout}. No other caller may share the read.
   */
  public static <T> CompletableFuture<T> cancelling(
      CompletableFuture<?> read, CompletableFuture<T> result) {
    if (!read.isDone()) {
      var unused = result.whenComplete((value, thrown) -> read.cancel(false));
    }
    return result;
  }

  /** Like {@code thenApply}, but cancels the read if the returned future completes first. */
  public static <T, R> CompletableFuture<R> mapRead(CompletableFuture<T> read, Function<T, R> map) {
    return cancelling(read, read.thenApply(map));
  }

  /** Like {@code thenCompose}, but cancels both reads if the returned future completes first. */
  public static <T, R> CompletableFuture<R> composeReads(
      CompletableFuture<T> first, Function<T, CompletableFuture<R>> next) {
    CompletableFuture<R> result = new CompletableFuture<>();
    forward(
        first.thenCompose(
            value -> {
              CompletableFuture<R> second = next.apply(value);
              var unused = cancelling(second, result);
              return second;
            }),
        result,
        Runnable::run);
    return cancelling(first, result);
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
