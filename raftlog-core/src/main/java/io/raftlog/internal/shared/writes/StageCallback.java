package io.raftlog.internal.shared.writes;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the application's callback on a {@link HandlerFuture}. The callback follows the same rules
 * on every thread, even if it runs on the handler's thread because its stage is already complete.
 * Its exception is reported to the call, because the stage would swallow it. Thread-safe.
 */
final class StageCallback {
  private final CompletableFuture<?> source;
  private final String logId;
  private volatile HandlerScope.@Nullable Entry failed;
  private volatile @Nullable CompletionStage<?> returned;

  StageCallback(CompletableFuture<?> source, String logId) {
    this.source = source;
    this.logId = logId;
  }

  /** Returns the callback's entry if the callback has thrown, or null. */
  HandlerScope.@Nullable Entry failed() {
    return failed;
  }

  /** Returns the stage that a composing callback has returned, or null. */
  @Nullable CompletionStage<?> returned() {
    return returned;
  }

  private <R extends @Nullable Object> R call(Supplier<R> action) {
    WriteOwner owner = HandlerScope.owner();
    if (owner == null) {
      return action.get(); // The stage has waited for something other than a handler's write.
    }
    boolean followsFailure = CheckedFuture.failureOf(source) != null;
    HandlerScope.Entry entry = owner.addCallback(logId, followsFailure);
    return entry.runCallbacks(
        () -> {
          try {
            return action.get();
          } catch (RuntimeException e) {
            // After a failure, the exception only means that the callback has not recovered.
            if (!followsFailure) {
              failed = entry;
              entry.callbackFailed(e);
            }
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

  <A extends @Nullable Object, R extends @Nullable Object> BiFunction<A, Throwable, R> biFunction(
      BiFunction<? super A, Throwable, ? extends R> action) {
    Objects.requireNonNull(action);
    return (value, thrown) -> call(() -> action.apply(value, thrown));
  }

  <A extends @Nullable Object> Consumer<A> consumer(Consumer<? super A> action) {
    Objects.requireNonNull(action);
    return value -> call(asSupplier(() -> action.accept(value)));
  }

  <A extends @Nullable Object> BiConsumer<A, Throwable> biConsumer(
      BiConsumer<? super A, ? super Throwable> action) {
    Objects.requireNonNull(action);
    return (value, thrown) -> call(asSupplier(() -> action.accept(value, thrown)));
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
