package io.raftlog.internal.machine;

import io.raftlog.BackpressureException;
import io.raftlog.RaftLogException;
import io.raftlog.internal.port.Completions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Hands calls to the machine's thread, and limits how many are unfinished. Any thread. */
@SuppressWarnings("CollectionUndefinedEquality") // futures are keys by identity
final class Mailbox {
  private record Call(CompletableFuture<?> future, Runnable task) {}

  /** Most calls of one round: other threads add more all the time. */
  private static final int MAX_CALLS_OF_A_ROUND = 1_024;

  private final MachineLog log;
  private final AtomicInteger unfinished = new AtomicInteger();

  /** Guards the two maps. A call leaves both when it completes, so its limit bounds them. */
  private final ReentrantLock lock = new ReentrantLock();

  private final Map<CompletableFuture<?>, Call> calls = new LinkedHashMap<>();

  /** The unfinished queries, also those that the machine's thread has taken. */
  private final Map<CompletableFuture<?>, Queries.Query<?, ?>> queries = new LinkedHashMap<>();

  // What the previous call of watch() saw. Owned by the watching thread.
  private long watchedNanos;
  private @Nullable RaftLogException watchedClose;

  Mailbox(MachineLog log) {
    this.log = log;
    watchedNanos = log.ports.nowNanos();
  }

  /** The future of a new call; it has failed if too many wait. */
  <T> CompletableFuture<T> newCall() {
    if (unfinished.incrementAndGet() > log.config.maxWaitingReads()) {
      unfinished.decrementAndGet();
      return CompletableFuture.failedFuture(
          new BackpressureException(
              log.message(
                  log.config.maxWaitingReads()
                      + " calls wait for the state machine already; retry when some are done")));
    }
    CompletableFuture<T> future = new CompletableFuture<>();
    var unused = future.whenComplete((value, thrown) -> forget(future));
    return future;
  }

  private void forget(CompletableFuture<?> future) {
    lock.lock();
    try {
      calls.remove(future);
      queries.remove(future);
    } finally {
      lock.unlock();
    }
    unfinished.decrementAndGet();
  }

  /** Runs a call's task on the machine's thread, or fails the call if the machine is closed. */
  void post(CompletableFuture<?> future, Runnable task) {
    post(new Call(future, task), null);
  }

  /** The same for a query, whose deadline {@link #watch} guards. */
  void post(Queries.Query<?, ?> query, Runnable task) {
    post(new Call(query.future(), task), query);
  }

  private void post(Call call, Queries.@Nullable Query<?, ?> query) {
    RaftLogException closed;
    lock.lock();
    try {
      closed = log.closed();
      if (closed == null && !call.future().isDone()) {
        calls.put(call.future(), call);
        if (query != null) {
          queries.put(call.future(), query);
        }
      }
    } finally {
      lock.unlock();
    }
    if (closed != null) {
      call.future().completeExceptionally(closed);
    }
    log.ports.wakeUp();
  }

  private @Nullable Call poll() {
    lock.lock();
    try {
      return calls.isEmpty() ? null : calls.remove(calls.keySet().iterator().next());
    } finally {
      lock.unlock();
    }
  }

  /**
   * Ends the queries that were overdue, or whose machine was closed, at the previous call already.
   * The machine's thread has had a whole interval to end them, so it is stuck in application code.
   */
  void watch() {
    Completions completions = new Completions(log.callbacks);
    List<CompletableFuture<?>> ended = new ArrayList<>();
    lock.lock();
    try {
      for (Queries.Query<?, ?> query : queries.values()) {
        if (watchedClose != null) {
          completions.fail(query.future(), watchedClose);
          ended.add(query.future());
        } else if (watchedNanos - query.deadlineNanos() >= 0) {
          completions.add(query.late());
          ended.add(query.future());
        }
      }
      ended.forEach(queries::remove);
    } finally {
      lock.unlock();
    }
    completions.flush();
    watchedNanos = log.ports.nowNanos();
    watchedClose = log.closed();
  }

  /** Runs the tasks of one round. Machine's thread. */
  void run() {
    for (int i = 0; i < MAX_CALLS_OF_A_ROUND; i++) {
      Call call = poll();
      if (call == null) {
        return;
      }
      call.task().run();
    }
    log.ports.wakeUp();
  }

  /** Fails the queued calls. Machine's thread. */
  void failAll(Completions completions, RaftLogException cause) {
    for (Call call = poll(); call != null; call = poll()) {
      completions.fail(call.future(), cause);
    }
  }
}
