package io.raftlog.internal.support;

import io.raftlog.BackpressureException;
import io.raftlog.internal.shared.ModuleWaits;
import java.util.concurrent.CompletableFuture;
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
public final class CheckedFuture<T> extends CompletableFuture<T> {
  private final Runnable onCheck;

  /** Creates a future that runs {@code onCheck} at each check, on the checking thread. */
  public CheckedFuture(Runnable onCheck) {
    this.onCheck = onCheck;
  }

  /** Adds one of raftlog's own callbacks to any future. This is not a check. */
  public static void observe(CompletableFuture<?> future, Consumer<@Nullable Throwable> action) {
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

  /** See {@link Futures#isRejected}. Counts as a check only if the result is true. */
  boolean isRejected() {
    if (!super.isCompletedExceptionally()) {
      return false;
    }
    boolean isRejected = Futures.cause(failure()) instanceof BackpressureException;
    if (isRejected) {
      onCheck.run();
    }
    return isRejected;
  }

  private Throwable failure() {
    CompletableFuture<Throwable> failure = new CompletableFuture<>();
    var unused = super.handle((value, thrown) -> failure.complete(thrown));
    return ModuleWaits.join(failure);
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new CheckedFuture<>(onCheck);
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
    var unused = isCompletedExceptionally();
    return super.getNow(valueIfAbsent);
  }

  /** Overrides {@code Future.exceptionNow} on Java 19 and later. */
  @SuppressWarnings("MissingOverride")
  public Throwable exceptionNow() {
    if (!isCompletedExceptionally() || isCancelled()) {
      throw new IllegalStateException("the future has not failed");
    }
    return Futures.cause(failure());
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    onCheck.run();
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    onCheck.run();
    return super.get(timeout, unit);
  }

  @Override
  public T join() {
    onCheck.run();
    return super.join();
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
