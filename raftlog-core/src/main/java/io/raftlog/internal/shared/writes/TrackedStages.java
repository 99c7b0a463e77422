package io.raftlog.internal.shared.writes;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Wraps each callback that the application adds to a {@link HandlerFuture} in a {@link
 * StageCallback}. Thread-safe.
 *
 * @param <T> the type of the result
 */
abstract sealed class TrackedStages<T extends @Nullable Object> extends CheckedFuture<T>
    permits HandlerFuture {
  TrackedStages(Runnable onCheck, @Nullable Write<?> write) {
    super(onCheck, write);
  }

  /** Adds a stage with a callback of the application. */
  abstract <U> CompletableFuture<U> chaining(
      Function<StageCallback, CompletableFuture<U>> addStage);

  /** Like {@link #chaining}, for a stage that can replace this future's failure with a value. */
  abstract <U> CompletableFuture<U> recovering(
      Function<StageCallback, CompletableFuture<U>> addStage);

  /** Like {@link #recovering}, for a callback that runs only after a failure. */
  abstract <U> CompletableFuture<U> fallingBack(
      Function<StageCallback, CompletableFuture<U>> addStage);

  /** Returns an executor that keeps the call waiting while a callback is in its queue. */
  abstract Executor tracked(Executor executor);

  @Override
  public Executor defaultExecutor() {
    return tracked(super.defaultExecutor());
  }

  @Override
  public <U> CompletableFuture<U> thenApply(Function<? super T, ? extends U> action) {
    return chaining(callback -> super.thenApply(callback.function(action)));
  }

  @Override
  public <U> CompletableFuture<U> thenApplyAsync(Function<? super T, ? extends U> action) {
    return thenApplyAsync(action, super.defaultExecutor());
  }

  @Override
  public <U> CompletableFuture<U> thenApplyAsync(
      Function<? super T, ? extends U> action, Executor executor) {
    return chaining(callback -> super.thenApplyAsync(callback.function(action), tracked(executor)));
  }

  @Override
  public CompletableFuture<Void> thenAccept(Consumer<? super T> action) {
    return chaining(callback -> super.thenAccept(callback.consumer(action)));
  }

  @Override
  public CompletableFuture<Void> thenAcceptAsync(Consumer<? super T> action) {
    return thenAcceptAsync(action, super.defaultExecutor());
  }

  @Override
  public CompletableFuture<Void> thenAcceptAsync(Consumer<? super T> action, Executor executor) {
    return chaining(
        callback -> super.thenAcceptAsync(callback.consumer(action), tracked(executor)));
  }

  @Override
  public CompletableFuture<Void> thenRun(Runnable action) {
    return chaining(callback -> super.thenRun(callback.runnable(action)));
  }

  @Override
  public CompletableFuture<Void> thenRunAsync(Runnable action) {
    return thenRunAsync(action, super.defaultExecutor());
  }

  @Override
  public CompletableFuture<Void> thenRunAsync(Runnable action, Executor executor) {
    return chaining(callback -> super.thenRunAsync(callback.runnable(action), tracked(executor)));
  }

  @Override
  public <U> CompletableFuture<U> thenCompose(
      Function<? super T, ? extends CompletionStage<U>> action) {
    return chaining(callback -> super.thenCompose(callback.composer(action)));
  }

  @Override
  public <U> CompletableFuture<U> thenComposeAsync(
      Function<? super T, ? extends CompletionStage<U>> action) {
    return thenComposeAsync(action, super.defaultExecutor());
  }

  @Override
  public <U> CompletableFuture<U> thenComposeAsync(
      Function<? super T, ? extends CompletionStage<U>> action, Executor executor) {
    return chaining(
        callback -> super.thenComposeAsync(callback.composer(action), tracked(executor)));
  }

  @Override
  public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
    return chaining(callback -> super.whenComplete(callback.biConsumer(action)));
  }

  @Override
  public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> action) {
    return whenCompleteAsync(action, super.defaultExecutor());
  }

  @Override
  public CompletableFuture<T> whenCompleteAsync(
      BiConsumer<? super T, ? super Throwable> action, Executor executor) {
    return chaining(
        callback -> super.whenCompleteAsync(callback.biConsumer(action), tracked(executor)));
  }

  @Override
  public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> action) {
    return recovering(callback -> super.handle(callback.biFunction(action)));
  }

  @Override
  public <U> CompletableFuture<U> handleAsync(
      BiFunction<? super T, Throwable, ? extends U> action) {
    return handleAsync(action, super.defaultExecutor());
  }

  @Override
  public <U> CompletableFuture<U> handleAsync(
      BiFunction<? super T, Throwable, ? extends U> action, Executor executor) {
    return recovering(
        callback -> super.handleAsync(callback.biFunction(action), tracked(executor)));
  }

  @Override
  public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> action) {
    return fallingBack(callback -> super.exceptionally(callback.function(action)));
  }

  @Override
  public CompletableFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> action) {
    return exceptionallyAsync(action, super.defaultExecutor());
  }

  @Override
  public CompletableFuture<T> exceptionallyAsync(
      Function<Throwable, ? extends T> action, Executor executor) {
    return fallingBack(
        callback -> super.exceptionallyAsync(callback.function(action), tracked(executor)));
  }

  @Override
  public CompletableFuture<T> exceptionallyCompose(
      Function<Throwable, ? extends CompletionStage<T>> action) {
    return fallingBack(callback -> super.exceptionallyCompose(callback.composer(action)));
  }

  @Override
  public CompletableFuture<T> exceptionallyComposeAsync(
      Function<Throwable, ? extends CompletionStage<T>> action) {
    return exceptionallyComposeAsync(action, super.defaultExecutor());
  }

  @Override
  public CompletableFuture<T> exceptionallyComposeAsync(
      Function<Throwable, ? extends CompletionStage<T>> action, Executor executor) {
    return fallingBack(
        callback -> super.exceptionallyComposeAsync(callback.composer(action), tracked(executor)));
  }

  @Override
  public <U, V> CompletableFuture<V> thenCombine(
      CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> action) {
    return chaining(callback -> super.thenCombine(other, callback.biFunction(action)));
  }

  @Override
  public <U, V> CompletableFuture<V> thenCombineAsync(
      CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> action) {
    return thenCombineAsync(other, action, super.defaultExecutor());
  }

  @Override
  public <U, V> CompletableFuture<V> thenCombineAsync(
      CompletionStage<? extends U> other,
      BiFunction<? super T, ? super U, ? extends V> action,
      Executor executor) {
    return chaining(
        callback -> super.thenCombineAsync(other, callback.biFunction(action), tracked(executor)));
  }

  @Override
  public <U> CompletableFuture<Void> thenAcceptBoth(
      CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> action) {
    return chaining(callback -> super.thenAcceptBoth(other, callback.biConsumer(action)));
  }

  @Override
  public <U> CompletableFuture<Void> thenAcceptBothAsync(
      CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> action) {
    return thenAcceptBothAsync(other, action, super.defaultExecutor());
  }

  @Override
  public <U> CompletableFuture<Void> thenAcceptBothAsync(
      CompletionStage<? extends U> other,
      BiConsumer<? super T, ? super U> action,
      Executor executor) {
    return chaining(
        callback ->
            super.thenAcceptBothAsync(other, callback.biConsumer(action), tracked(executor)));
  }

  @Override
  public CompletableFuture<Void> runAfterBoth(CompletionStage<?> other, Runnable action) {
    return chaining(callback -> super.runAfterBoth(other, callback.runnable(action)));
  }

  @Override
  public CompletableFuture<Void> runAfterBothAsync(CompletionStage<?> other, Runnable action) {
    return runAfterBothAsync(other, action, super.defaultExecutor());
  }

  @Override
  public CompletableFuture<Void> runAfterBothAsync(
      CompletionStage<?> other, Runnable action, Executor executor) {
    return chaining(
        callback -> super.runAfterBothAsync(other, callback.runnable(action), tracked(executor)));
  }

  @Override
  public <U> CompletableFuture<U> applyToEither(
      CompletionStage<? extends T> other, Function<? super T, U> action) {
    return chaining(callback -> super.applyToEither(other, callback.function(action)));
  }

  @Override
  public <U> CompletableFuture<U> applyToEitherAsync(
      CompletionStage<? extends T> other, Function<? super T, U> action) {
    return applyToEitherAsync(other, action, super.defaultExecutor());
  }

  @Override
  public <U> CompletableFuture<U> applyToEitherAsync(
      CompletionStage<? extends T> other, Function<? super T, U> action, Executor executor) {
    return chaining(
        callback -> super.applyToEitherAsync(other, callback.function(action), tracked(executor)));
  }

  @Override
  public CompletableFuture<Void> acceptEither(
      CompletionStage<? extends T> other, Consumer<? super T> action) {
    return chaining(callback -> super.acceptEither(other, callback.consumer(action)));
  }

  @Override
  public CompletableFuture<Void> acceptEitherAsync(
      CompletionStage<? extends T> other, Consumer<? super T> action) {
    return acceptEitherAsync(other, action, super.defaultExecutor());
  }

  @Override
  public CompletableFuture<Void> acceptEitherAsync(
      CompletionStage<? extends T> other, Consumer<? super T> action, Executor executor) {
    return chaining(
        callback -> super.acceptEitherAsync(other, callback.consumer(action), tracked(executor)));
  }

  @Override
  public CompletableFuture<Void> runAfterEither(CompletionStage<?> other, Runnable action) {
    return chaining(callback -> super.runAfterEither(other, callback.runnable(action)));
  }

  @Override
  public CompletableFuture<Void> runAfterEitherAsync(CompletionStage<?> other, Runnable action) {
    return runAfterEitherAsync(other, action, super.defaultExecutor());
  }

  @Override
  public CompletableFuture<Void> runAfterEitherAsync(
      CompletionStage<?> other, Runnable action, Executor executor) {
    return chaining(
        callback -> super.runAfterEitherAsync(other, callback.runnable(action), tracked(executor)));
  }
}
