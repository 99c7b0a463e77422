package io.raftlog.internal.shared.writes;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The future of a handler's write, or a stage that depends on it. Thread-safe.
 *
 * <p>The write's callbacks run with a {@link WriteOwner}, so that their writes belong to the
 * handler's call. The call waits for a callback from the moment that it is due until it returns. It
 * never waits for a stage, which may depend on an event that is days away.
 *
 * <p>The future also reports how the handler may have <i>recovered</i> from a failure: a wait has
 * thrown, or the stage of {@code handle} or {@code exceptionally} has succeeded.
 *
 * @param <T> the type of the result
 */
final class HandlerFuture<T extends @Nullable Object> extends CheckedFuture<T> {
  private final HandlerScope.Entry entry;

  /** The stage on which this stage depends; null for the write's own future. */
  private final @Nullable HandlerFuture<?> source;

  /** The callback that completes this stage, or null. */
  private volatile @Nullable StageCallback callback;

  HandlerFuture(
      Runnable onCheck,
      HandlerScope.Entry entry,
      @Nullable Write<?> write,
      @Nullable HandlerFuture<?> source) {
    super(onCheck, write);
    this.entry = entry;
    this.source = source;
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new HandlerFuture<>(onCheck, entry, null, this);
  }

  @Override
  public boolean complete(T value) {
    return completing(() -> super.complete(value));
  }

  @Override
  public boolean completeExceptionally(Throwable cause) {
    if (cause instanceof TimeoutException && !isDone()) {
      entry.timedOut();
    }
    return completing(() -> super.completeExceptionally(cause));
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    return completing(() -> super.cancel(mayInterruptIfRunning));
  }

  private boolean completing(BooleanSupplier completion) {
    return source == null
        ? entry.<Boolean>runCallbacks(completion::getAsBoolean)
        : completion.getAsBoolean();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    try {
      return super.get(timeout, unit);
    } catch (TimeoutException e) {
      entry.timedOut();
      throw e;
    }
  }

  @Override
  public boolean isCompletedExceptionally() {
    boolean hasFailed = super.isCompletedExceptionally();
    if (hasFailed) {
      entry.polled();
    }
    return hasFailed;
  }

  @Override
  void onThrown(Throwable cause) {
    super.onThrown(cause);
    entry.thrown(cause);
    chainedEntries().forEach(chained -> chained.thrown(cause));
  }

  @Override
  void onRetried(Throwable cause) {
    super.onRetried(cause);
    entry.recoveryBegan();
    entry.recoveryEnded(cause);
  }

  /** Adds a stage with a callback of the application. */
  private <U> CompletableFuture<U> chaining(
      Function<StageCallback, CompletableFuture<U>> addStage) {
    StageCallback added = new StageCallback(this, entry.logId());
    CompletableFuture<U> stage = addStage.apply(added);
    ((HandlerFuture<U>) stage).callback = added;
    return stage;
  }

  /** Adds a stage that can replace this future's failure with a value. */
  private <U> CompletableFuture<U> recovering(
      Function<StageCallback, CompletableFuture<U>> addStage) {
    CompletableFuture<U> stage = chaining(addStage);
    reportRecovery(entry, stage);
    if (source != null) {
      observe(
          this,
          thrown -> {
            if (thrown != null) {
              chainedEntries().forEach(chained -> reportRecovery(chained, stage));
            }
          });
    }
    return stage;
  }

  private void reportRecovery(HandlerScope.Entry failing, CompletableFuture<?> stage) {
    failing.recoveryBegan();
    observe(stage, thrown -> failing.recoveryEnded(thrown == null ? failureOf(this) : null));
  }

  /** Returns the chained writes and the callbacks whose failures can reach this stage. */
  private List<HandlerScope.Entry> chainedEntries() {
    List<HandlerScope.Entry> found = new ArrayList<>();
    Set<HandlerFuture<?>> seen = new HashSet<>();
    Deque<HandlerFuture<?>> stages = new ArrayDeque<>(List.of(this));
    while (!stages.isEmpty()) {
      HandlerFuture<?> stage = stages.pop();
      if (!seen.add(stage)) {
        continue;
      }
      if (stage.source != null) {
        stages.push(stage.source);
      }
      StageCallback ran = stage.callback;
      HandlerScope.Entry failed = ran == null ? null : ran.failed();
      if (failed != null) {
        found.add(failed);
      } else if (ran != null && ran.returned() instanceof HandlerFuture<?> returned) {
        found.add(returned.entry);
        stages.push(returned);
      }
    }
    return found;
  }

  /** Returns an executor that keeps the call waiting while a callback is in its queue. */
  private Executor tracked(Executor executor) {
    Objects.requireNonNull(executor);
    return task -> {
      WriteOwner owner = HandlerScope.owner();
      if (owner == null) {
        executor.execute(task);
        return;
      }
      HandlerScope.Entry queued = owner.addCallback(entry.logId(), false);
      try {
        executor.execute(() -> queued.runCallbacks(StageCallback.asSupplier(task)));
      } catch (RuntimeException | Error e) {
        queued.discard();
        throw e;
      }
    };
  }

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
    return recovering(callback -> super.exceptionally(callback.function(action)));
  }

  @Override
  public CompletableFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> action) {
    return exceptionallyAsync(action, super.defaultExecutor());
  }

  @Override
  public CompletableFuture<T> exceptionallyAsync(
      Function<Throwable, ? extends T> action, Executor executor) {
    return recovering(
        callback -> super.exceptionallyAsync(callback.function(action), tracked(executor)));
  }

  @Override
  public CompletableFuture<T> exceptionallyCompose(
      Function<Throwable, ? extends CompletionStage<T>> action) {
    return recovering(callback -> super.exceptionallyCompose(callback.composer(action)));
  }

  @Override
  public CompletableFuture<T> exceptionallyComposeAsync(
      Function<Throwable, ? extends CompletionStage<T>> action) {
    return exceptionallyComposeAsync(action, super.defaultExecutor());
  }

  @Override
  public CompletableFuture<T> exceptionallyComposeAsync(
      Function<Throwable, ? extends CompletionStage<T>> action, Executor executor) {
    return recovering(
        callback -> super.exceptionallyComposeAsync(callback.composer(action), tracked(executor)));
  }

  @Override
  public <U, V> CompletableFuture<V> thenCombineAsync(
      CompletionStage<? extends U> other,
      BiFunction<? super T, ? super U, ? extends V> action,
      Executor executor) {
    return super.thenCombineAsync(other, action, tracked(executor));
  }

  @Override
  public <U> CompletableFuture<Void> thenAcceptBothAsync(
      CompletionStage<? extends U> other,
      BiConsumer<? super T, ? super U> action,
      Executor executor) {
    return super.thenAcceptBothAsync(other, action, tracked(executor));
  }

  @Override
  public CompletableFuture<Void> runAfterBothAsync(
      CompletionStage<?> other, Runnable action, Executor executor) {
    return super.runAfterBothAsync(other, action, tracked(executor));
  }

  @Override
  public <U> CompletableFuture<U> applyToEitherAsync(
      CompletionStage<? extends T> other, Function<? super T, U> action, Executor executor) {
    return super.applyToEitherAsync(other, action, tracked(executor));
  }

  @Override
  public CompletableFuture<Void> acceptEitherAsync(
      CompletionStage<? extends T> other, Consumer<? super T> action, Executor executor) {
    return super.acceptEitherAsync(other, action, tracked(executor));
  }

  @Override
  public CompletableFuture<Void> runAfterEitherAsync(
      CompletionStage<?> other, Runnable action, Executor executor) {
    return super.runAfterEitherAsync(other, action, tracked(executor));
  }
}
