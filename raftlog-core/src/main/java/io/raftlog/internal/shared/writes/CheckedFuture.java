package io.raftlog.internal.shared.writes;

import io.raftlog.Failure;
import io.raftlog.internal.shared.ModuleWaits;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A future that reports when its holder <i>checks</i> it: waits for it, or adds a callback that
 * receives its failure. A callback that runs only after a success, as with {@code thenAccept}, is
 * no check, but checking the stage that it returns is. Thread-safe.
 *
 * @param <T> the type of the result
 */
public sealed class CheckedFuture<T extends @Nullable Object> extends CompletableFuture<T>
    permits TrackedStages {
  final Runnable onCheck;

  /** The write whose own future this is; null for a dependent stage or a flush. */
  final @Nullable Write<?> write;

  /** Creates a future that runs {@code onCheck} at each check, on the checking thread. */
  CheckedFuture(Runnable onCheck, @Nullable Write<?> write) {
    this.write = write;
    this.onCheck = onCheck;
  }

  /**
   * Adds one of raftlog's own callbacks to any future. This is not a check, and a write that the
   * callback causes belongs to no handler.
   */
  public static void observe(CompletableFuture<?> future, Consumer<@Nullable Throwable> action) {
    if (!(future instanceof HandlerFuture)) {
      onOutcome(future, action);
      return;
    }
    onOutcome(
        future,
        thrown -> {
          WriteOwner owner = HandlerScope.replace(null);
          try {
            action.accept(thrown);
          } finally {
            var unused = HandlerScope.replace(owner);
          }
        });
  }

  static void onOutcome(CompletableFuture<?> future, Consumer<@Nullable Throwable> action) {
    BiFunction<@Nullable Object, @Nullable Throwable, Boolean> callback =
        (value, thrown) -> {
          action.accept(thrown);
          return true;
        };
    var unused =
        future instanceof CheckedFuture<?> checked
            ? checked.handleUnchecked(callback)
            : future.handle(callback);
  }

  private <U> CompletableFuture<U> handleUnchecked(BiFunction<? super T, Throwable, U> action) {
    return super.handle(action);
  }

  /**
   * Returns a stage with a mapped result, and with the future's own failure, which is not wrapped.
   * This is not a check, but checking the stage is.
   */
  public static <T, U> CompletableFuture<U> map(CompletableFuture<T> future, Function<T, U> map) {
    CompletableFuture<U> stage = future.newIncompleteFuture();
    CompletableFuture<U> mapped =
        future instanceof CheckedFuture<T> checked
            ? checked.mapUntracked(map)
            : future.thenApply(map);
    onOutcome(
        mapped,
        thrown -> {
          if (thrown == null) {
            stage.complete(mapped.getNow(null));
          } else {
            stage.completeExceptionally(Failure.of(thrown).cause());
          }
        });
    return stage;
  }

  private <U> CompletableFuture<U> mapUntracked(Function<T, U> map) {
    return super.thenApply(map);
  }

  /** Returns the failure of any future, or null if it has none so far. This is not a check. */
  public static @Nullable Throwable failureOf(CompletableFuture<?> future) {
    boolean hasFailed =
        future instanceof CheckedFuture<?> checked
            ? checked.hasFailed()
            : future.isCompletedExceptionally();
    if (!hasFailed) {
      return null;
    }
    CompletableFuture<@Nullable Throwable> failure = new CompletableFuture<>();
    observe(future, failure::complete);
    return ModuleWaits.join(failure);
  }

  private boolean hasFailed() {
    return super.isCompletedExceptionally();
  }

  /** Reports that the calling thread receives this future's failure. */
  void onThrown(Throwable cause) {
    onCheck.run();
  }

  /** Reports that this future's write was rejected, and that the calling thread retries it. */
  void onRetried(Throwable cause) {
    onCheck.run();
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new CheckedFuture<>(onCheck, null);
  }

  @Override
  public boolean isCompletedExceptionally() {
    boolean hasFailed = super.isCompletedExceptionally();
    if (hasFailed) {
      onCheck.run();
    }
    return hasFailed;
  }

  @Override
  public T getNow(T valueIfAbsent) {
    return hasFailed() ? join() : super.getNow(valueIfAbsent);
  }

  /** Overrides {@code Future.exceptionNow} on Java 19 and later. */
  @SuppressWarnings("MissingOverride")
  public Throwable exceptionNow() {
    if (!isCompletedExceptionally() || isCancelled()) {
      throw new IllegalStateException("the future has not failed");
    }
    return Failure.of(Objects.requireNonNull(failureOf(this))).cause();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    onCheck.run();
    try {
      return super.get();
    } catch (ExecutionException e) {
      onThrown(e);
      throw e;
    }
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    onCheck.run();
    try {
      return super.get(timeout, unit);
    } catch (ExecutionException e) {
      onThrown(e);
      throw e;
    }
  }

  @Override
  public T join() {
    onCheck.run();
    try {
      return super.join();
    } catch (CompletionException e) {
      onThrown(e);
      throw e;
    }
  }

  @Override
  public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
    // orTimeout and completeOnTimeout add a callback of the JDK, which only cancels their timer.
    if (action.getClass().getNestHost() != CompletableFuture.class) {
      onCheck.run();
    }
    return super.whenComplete(action);
  }

  @Override
  public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> action) {
    onCheck.run();
    return super.whenCompleteAsync(action);
  }

  @Override
  public CompletableFuture<T> whenCompleteAsync(
      BiConsumer<? super T, ? super Throwable> action, Executor executor) {
    onCheck.run();
    return super.whenCompleteAsync(action, executor);
  }

  @Override
  public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> action) {
    onCheck.run();
    return super.handle(action);
  }

  @Override
  public <U> CompletableFuture<U> handleAsync(
      BiFunction<? super T, Throwable, ? extends U> action) {
    onCheck.run();
    return super.handleAsync(action);
  }

  @Override
  public <U> CompletableFuture<U> handleAsync(
      BiFunction<? super T, Throwable, ? extends U> action, Executor executor) {
    onCheck.run();
    return super.handleAsync(action, executor);
  }

  @Override
  public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> action) {
    onCheck.run();
    return super.exceptionally(action);
  }

  @Override
  public CompletableFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> action) {
    onCheck.run();
    return super.exceptionallyAsync(action);
  }

  @Override
  public CompletableFuture<T> exceptionallyAsync(
      Function<Throwable, ? extends T> action, Executor executor) {
    onCheck.run();
    return super.exceptionallyAsync(action, executor);
  }

  @Override
  public CompletableFuture<T> exceptionallyCompose(
      Function<Throwable, ? extends CompletionStage<T>> action) {
    onCheck.run();
    return super.exceptionallyCompose(action);
  }

  @Override
  public CompletableFuture<T> exceptionallyComposeAsync(
      Function<Throwable, ? extends CompletionStage<T>> action) {
    onCheck.run();
    return super.exceptionallyComposeAsync(action);
  }

  @Override
  public CompletableFuture<T> exceptionallyComposeAsync(
      Function<Throwable, ? extends CompletionStage<T>> action, Executor executor) {
    onCheck.run();
    return super.exceptionallyComposeAsync(action, executor);
  }

  /** Called when another future adopts this one's outcome, as in {@code thenCompose}. */
  @Override
  public CompletableFuture<T> toCompletableFuture() {
    onCheck.run();
    return super.toCompletableFuture();
  }

  @Override
  public CompletionStage<T> minimalCompletionStage() {
    onCheck.run();
    return super.minimalCompletionStage();
  }
}
