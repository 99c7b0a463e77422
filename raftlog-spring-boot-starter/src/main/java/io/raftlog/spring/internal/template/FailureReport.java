package io.raftlog.spring.internal.template;

import io.raftlog.Failure;
import io.raftlog.internal.shared.writes.CheckedFuture;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports the failure of one call once, before the caller can see it. An attempt that is rejected
 * immediately is not reported, because a listener's call retries it. Thread-safe.
 */
final class FailureReport {
  private final Consumer<Throwable> action;
  private final AtomicBoolean isReported = new AtomicBoolean();

  FailureReport(Consumer<Throwable> action) {
    this.action = action;
  }

  /** Returns a stage that has an attempt's outcome, and completes after the report. */
  <T> CompletableFuture<T> ofAttempt(CompletableFuture<T> attempt) {
    return attempt.isDone() ? attempt : attempt.whenComplete((result, thrown) -> report(thrown));
  }

  /** Reports the failure of a call that has already failed, and returns the call's future. */
  <T> CompletableFuture<T> ofCall(CompletableFuture<T> call) {
    report(CheckedFuture.failureOf(call));
    return call;
  }

  private void report(@Nullable Throwable thrown) {
    if (thrown != null && !isReported.getAndSet(true)) {
      action.accept(Failure.of(thrown).cause());
    }
  }
}
