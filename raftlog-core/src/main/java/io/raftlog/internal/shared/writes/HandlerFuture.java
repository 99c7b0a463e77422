package io.raftlog.internal.shared.writes;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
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
final class HandlerFuture<T extends @Nullable Object> extends TrackedStages<T> {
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
      reportTimeout();
    }
    return completing(() -> super.completeExceptionally(cause));
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    return completing(() -> super.cancel(mayInterruptIfRunning));
  }

  private boolean completing(BooleanSupplier completion) {
    HandlerScope.Entry owner = entry;
    if (source != null) {
      // A timer or the application completes this stage. The call must not settle before it has
      // learned which callbacks that runs or skips.
      owner = HandlerScope.owner() instanceof HandlerScope.Entry ? null : entry.tryAddCallback();
    }
    return owner == null
        ? completion.getAsBoolean()
        : owner.<Boolean>runCallbacks(completion::getAsBoolean);
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    try {
      return super.get(timeout, unit);
    } catch (TimeoutException e) {
      reportTimeout();
      throw e;
    }
  }

  private void reportTimeout() {
    entry.timedOut();
    chainedEntries().forEach(HandlerScope.Entry::timedOut);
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

  @Override
  <U> CompletableFuture<U> chaining(Function<StageCallback, CompletableFuture<U>> addStage) {
    HandlerFuture<U> stage = add(addStage, new StageCallback(this, entry, true));
    // Unlike observe, this keeps the thread's owner, which shows whether the call is still running.
    onOutcome(stage, stage::maybeReportSkip);
    return stage;
  }

  @Override
  <U> CompletableFuture<U> recovering(Function<StageCallback, CompletableFuture<U>> addStage) {
    return watchRecovery(chaining(addStage));
  }

  @Override
  <U> CompletableFuture<U> fallingBack(Function<StageCallback, CompletableFuture<U>> addStage) {
    return watchRecovery(add(addStage, new StageCallback(this, entry, false)));
  }

  private static <U> HandlerFuture<U> add(
      Function<StageCallback, CompletableFuture<U>> addStage, StageCallback added) {
    HandlerFuture<U> stage = (HandlerFuture<U>) addStage.apply(added);
    stage.callback = added;
    return stage;
  }

  private void maybeReportSkip(@Nullable Throwable thrown) {
    StageCallback own = callback;
    if (own != null && thrown != null) {
      own.stageFailed(thrown);
    }
  }

  private <U> CompletableFuture<U> watchRecovery(CompletableFuture<U> stage) {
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
      // A stage runs its newest dependents first, so a recovery may precede the report of a skip.
      stage.maybeReportSkip(failureOf(stage));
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

  @Override
  Executor tracked(Executor executor) {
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
}
