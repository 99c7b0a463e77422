package io.raftlog.jdbc;

import io.raftlog.ConsumeHandler;
import io.raftlog.ConsumeOptions;
import io.raftlog.RetryLaterException;
import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.internal.shared.writes.HandlerScope;
import io.raftlog.internal.shared.writes.WriteOwner;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Ends a handler call shortly before the consumer's handler timeout expires, so that a slow
 * database can be told apart from a slow handler. raftlog counts every expired handler timeout as a
 * failed delivery attempt. A long wait for a connection, a lock or a commit would therefore send
 * good records to the dead-letter log. The transaction runs on another thread, because JDBC calls
 * cannot be interrupted.
 *
 * <p>A slow handler is rolled back up to 250 ms before the limit. {@link LockDeadline} limits its
 * waits for locks.
 */
final class HandlerTimeout {
  private static final int MAX_WAITING_CALLS = 16;
  private static final long MIN_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final Duration limit;
  private final Executor workers;

  HandlerTimeout(Group group, Duration limit, int threads) {
    this.limit = limit;
    this.workers =
        Threads.pool(
            "raftlog-jdbc-" + group.name(),
            2 * Math.min(threads, ConsumeOptions.MAX_SLICES) + MAX_WAITING_CALLS);
  }

  void run(HandlerCall call, ConsumeHandler<HandlerCall> work) throws Exception {
    long startNanos = System.nanoTime();
    long waitedNanos = call.waitedNanos();
    Duration margin = Collections.min(List.of(limit.dividedBy(5), Duration.ofMillis(250)));
    call.lockDeadline =
        new LockDeadline(startNanos + limit.minus(margin).toNanos(), limit.toNanos());
    CompletableFuture<Optional<Throwable>> failure = start(call, work);
    try {
      if (!Threads.awaitDone(failure, limit.dividedBy(2)) && call.abandonIfNotStarted()) {
        throw databaseIsSlow();
      }
      if (!awaitDone(failure, call, startNanos + limit.minus(margin).toNanos() - waitedNanos)
          && !call.abandon()) {
        throw databaseIsSlow();
      }
    } catch (InterruptedException e) {
      call.abandon();
      throw e;
    }
    // Wait for the handler without a limit. If the handler ignores the interrupt, this thread stays
    // blocked, so raftlog detects a hung call and moves the slices to another instance.
    Throwable thrown = ModuleWaits.join(failure).orElse(null);
    if (thrown instanceof Error error) {
      throw error;
    }
    if (thrown != null) {
      throw thrown instanceof Exception exception ? exception : new ExecutionException(thrown);
    }
  }

  /** Waits until a deadline, which the waits for the handler's writes to logs postpone. */
  private static boolean awaitDone(CompletableFuture<?> done, HandlerCall call, long deadlineNanos)
      throws InterruptedException {
    while (!done.isDone()) {
      long remainingNanos = deadlineNanos + call.waitedNanos() - System.nanoTime();
      if (remainingNanos <= 0) {
        return false;
      }
      var unused =
          Threads.awaitDone(done, Duration.ofNanos(Math.max(remainingNanos, MIN_WAIT_NANOS)));
    }
    return true;
  }

  private CompletableFuture<Optional<Throwable>> start(
      HandlerCall call, ConsumeHandler<HandlerCall> work) {
    try {
      return CompletableFuture.supplyAsync(
          () -> {
            WriteOwner outer = HandlerScope.replace(call.scope);
            try {
              work.handle(call);
              return Optional.empty();
            } catch (Throwable e) {
              return Optional.of(e);
            } finally {
              var unused = HandlerScope.replace(outer);
            }
          },
          workers);
    } catch (RejectedExecutionException e) {
      throw new RetryLaterException(
          "too many earlier calls are still waiting for the database or the handler",
          Problems.RETRY_DELAY,
          e);
    }
  }

  private RetryLaterException databaseIsSlow() {
    return Problems.blocked(
        "the database did not provide a connection, a lock or a commit within the handler timeout of %d ms"
            .formatted(limit.toMillis()));
  }
}
