package io.raftlog.internal.remote.server;

import io.raftlog.BackpressureException;
import io.raftlog.ReadOptions;
import io.raftlog.internal.handles.ReplicaBackend;
import io.raftlog.internal.support.Futures;
import io.raftlog.internal.support.TaskTimer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets all subscribers that wait at the end of a log share one waiting read of the replica. An
 * append then wakes the endpoint once, however many clients wait. Used only by the thread that
 * serves clients.
 */
// Futures are deliberately compared by identity.
@SuppressWarnings({"CollectionUndefinedEquality", "UndefinedEquals"})
final class TailWaiters {
  /** Every waiter is woken at least this often. */
  static final Duration MAX_WAIT = Duration.ofMinutes(1);

  /**
   * The maximum time for which a consumer's read may skip records of other consumers without
   * replying. The consumer can commit past those records, and so allow them to be trimmed, only
   * after a reply.
   */
  static final long SKIP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final ReadOptions NEXT_RECORD =
      ReadOptions.DEFAULT.withMaxRecords(1).withWaitFor(MAX_WAIT);

  /** Why a wait has ended. */
  enum Wake {
    /** The log may have grown, or failed. */
    LOG,
    /** Reads that have skipped records must reply now. */
    TIMER
  }

  private final ReplicaBackend log;
  private final Executor thread;
  private final TaskTimer timer;
  private final Set<CompletableFuture<Wake>> waiters = new LinkedHashSet<>();
  private @Nullable CompletableFuture<?> shared;
  private boolean isTimerSet;

  TailWaiters(ReplicaBackend log, Executor thread, TaskTimer timer) {
    this.log = log;
    this.thread = thread;
    this.timer = timer;
  }

  /**
   * Waits for a record at an offset that was the log's end. Cancel the future only on the
   * endpoint's thread.
   */
  CompletableFuture<Wake> await(long offset, boolean hasSkipped) {
    CompletableFuture<Wake> waiter = new CompletableFuture<>();
    if (offset < log.endOffset()) {
      thread.execute(() -> waiter.complete(Wake.LOG));
      return waiter;
    }
    waiters.add(waiter);
    var unused = waiter.whenComplete((wake, thrown) -> leave(waiter));
    if (shared == null) {
      CompletableFuture<?> read = log.read(offset, NEXT_RECORD, null);
      shared = read;
      var unusedToo = read.whenCompleteAsync((found, thrown) -> ended(read, thrown), thread);
    }
    if (hasSkipped && !isTimerSet) {
      timer.execute(() -> thread.execute(this::onTimer), SKIP_NANOS);
      isTimerSet = true;
    }
    return waiter;
  }

  private void leave(CompletableFuture<Wake> waiter) {
    waiters.remove(waiter);
    if (waiter.isCancelled() && waiters.isEmpty() && shared != null) {
      shared.cancel(false);
      shared = null;
    }
  }

  /**
   * Wakes all waiters when the shared read ends. Each waiter then issues its own read, which
   * reports any failure of the log. A backpressure failure is passed to the waiters directly,
   * because they would otherwise retry in a busy loop.
   */
  private void ended(CompletableFuture<?> read, @Nullable Throwable thrown) {
    if (read.equals(shared)) {
      shared = null;
      for (CompletableFuture<Wake> waiter : List.copyOf(waiters)) {
        if (thrown != null && Futures.cause(thrown) instanceof BackpressureException) {
          waiter.completeExceptionally(thrown);
        } else {
          waiter.complete(Wake.LOG);
        }
      }
    }
  }

  private void onTimer() {
    isTimerSet = false;
    List.copyOf(waiters).forEach(waiter -> waiter.complete(Wake.TIMER));
  }
}
