package io.raftlog.internal.shared.writes;

import io.raftlog.Failure;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the application's callback on a {@link HandlerFuture}. The callback follows the same rules
 * on every thread, even if it runs on the handler's thread because its stage is already complete.
 * Its exception is reported to the call, because the stage would swallow it. So is a timeout or a
 * cancellation that skips the callback, whose writes would otherwise be lost. Thread-safe.
 */
final class StageCallback {
  private final CompletableFuture<?> source;
  private final HandlerScope.Entry write;
  private final AtomicReference<HandlerScope.@Nullable Entry> failed = new AtomicReference<>();
  private volatile boolean isOwed;
  private volatile @Nullable CompletionStage<?> returned;

  /**
   * Creates the wrapper of one callback.
   *
   * @param write the write with which the callback's chain begins
   * @param isRequired whether the callback must run if the chain succeeds
   */
  StageCallback(CompletableFuture<?> source, HandlerScope.Entry write, boolean isRequired) {
    this.source = source;
    this.write = write;
    this.isOwed = isRequired;
  }

  /** Returns the callback's entry if the callback has thrown or was skipped, or null. */
  HandlerScope.@Nullable Entry failed() {
    return failed.get();
  }

  /** Fails the call if a timeout or a cancellation has skipped the callback. Idempotent. */
  void stageFailed(Throwable thrown) {
    Throwable cause = Failure.of(thrown).cause();
    if (!isOwed || !(cause instanceof TimeoutException || cause instanceof CancellationException)) {
      return;
    }
    HandlerScope.Entry added = write.tryAddCallback();
    if (added != null) {
      failed.compareAndSet(null, added);
      Objects.requireNonNull(failed.get()).callbackSkipped(cause);
      added.discard();
    }
  }

  /** Returns the stage that a composing callback has returned, or null. */
  @Nullable CompletionStage<?> returned() {
    return returned;
  }

  private <R extends @Nullable Object> R call(Supplier<R> action) {
    isOwed = false;
    WriteOwner owner = HandlerScope.owner();
    if (owner == null) {
      return action.get(); // The stage has waited for something other than a handler's write.
    }
    boolean followsFailure = CheckedFuture.failureOf(source) != null;
    HandlerScope.Entry entry = owner.addCallback(write.logId(), followsFailure);
    return entry.runCallbacks(
        () -> {
          try {
            return action.get();
          } catch (Throwable e) {
            failed.set(entry);
            entry.callbackFailed(e);
            throw e;
          }
        });
  }

  <A extends @Nullable Object, R extends @Nullable Object> Function<A, R> function(
      Function<? super A, ? extends R> action) {
    Objects.requireNonNull(action);
    return value -> call(() -> action.apply(value));
  }

  <A extends @Nullable Object, R extends @Nullable Object> Function<A, CompletionStage<R>> composer(
      Function<? super A, ? extends CompletionStage<R>> action) {
    Objects.requireNonNull(action);
    return value -> {
      CompletionStage<R> stage = call(() -> action.apply(value));
      returned = stage;
      return stage;
    };
  }

  <A extends @Nullable Object, B extends @Nullable Object, R extends @Nullable Object>
      BiFunction<A, B, R> biFunction(BiFunction<? super A, ? super B, ? extends R> action) {
    Objects.requireNonNull(action);
    return (first, second) -> call(() -> action.apply(first, second));
  }

  <A extends @Nullable Object> Consumer<A> consumer(Consumer<? super A> action) {
    Objects.requireNonNull(action);
    return value -> call(asSupplier(() -> action.accept(value)));
  }

  <A extends @Nullable Object, B extends @Nullable Object> BiConsumer<A, B> biConsumer(
      BiConsumer<? super A, ? super B> action) {
    Objects.requireNonNull(action);
    return (first, second) -> call(asSupplier(() -> action.accept(first, second)));
  }

  Runnable runnable(Runnable action) {
    Objects.requireNonNull(action);
    return () -> call(asSupplier(action));
  }

  static Supplier<Boolean> asSupplier(Runnable action) {
    return () -> {
      action.run();
      return true;
    };
  }
}
