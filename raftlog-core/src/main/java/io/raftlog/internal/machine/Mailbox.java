package io.raftlog.internal.machine;

import io.raftlog.BackpressureException;
import io.raftlog.RaftLogException;
import io.raftlog.internal.support.Completions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Passes calls from any thread to the apply thread. Also tracks all unfinished calls, to limit
 * their number and to fail them even if the apply thread is stuck.
 */
@SuppressWarnings("CollectionUndefinedEquality") // Futures are deliberately compared by identity.
final class Mailbox {
  /**
   * Whether a call may still take effect if the state machine is closed before the call completes.
   */
  enum Effect {
    NONE,
    POSSIBLE
  }

  /**
   * The maximum number of calls that one invocation of {@link #run} executes. Without a limit,
   * other threads could add calls fast enough to keep that method from returning.
   */
  private static final int MAX_CALLS_PER_ROUND = 1_024;

  private final MachineLog log;

  /**
   * Guards the maps. Completed calls are removed, so no map holds more than {@code maxWaitingReads}
   * calls.
   */
  private final ReentrantLock lock = new ReentrantLock();

  private final Map<CompletableFuture<?>, Effect> unfinished = new LinkedHashMap<>();
  private final Map<CompletableFuture<?>, Runnable> tasks = new LinkedHashMap<>();

  /** The unfinished queries, including those that the apply thread has already picked up. */
  private final Map<CompletableFuture<?>, Queries.Query<?, ?>> queries = new LinkedHashMap<>();

  Mailbox(MachineLog log) {
    this.log = log;
  }

  /**
   * Registers a new call and returns its future. The future has already failed if the state machine
   * is closed, or if too many calls are waiting.
   */
  <T> CompletableFuture<T> newCall(Effect effect) {
    lock.lock();
    try {
      RaftLogException closed = log.closed();
      if (closed != null) {
        return CompletableFuture.failedFuture(closed);
      }
      if (unfinished.size() >= log.config.maxWaitingReads()) {
        return CompletableFuture.failedFuture(
            new BackpressureException(
                log.message(
                    "too many calls are waiting for the state machine (maxWaitingReads is %s); retry when some have completed"
                        .formatted(log.config.maxWaitingReads()))));
      }
      CompletableFuture<T> future = new CompletableFuture<>();
      unfinished.put(future, effect);
      var unused = future.whenComplete((value, thrown) -> forget(future));
      return future;
    } finally {
      lock.unlock();
    }
  }

  private void forget(CompletableFuture<?> future) {
    lock.lock();
    try {
      unfinished.remove(future);
      tasks.remove(future);
      queries.remove(future);
    } finally {
      lock.unlock();
    }
  }

  /** Queues a call's task for the apply thread, unless the call has already finished. */
  void post(CompletableFuture<?> future, Runnable task) {
    post(future, task, null);
  }

  /**
   * Posts a task like {@link #post(CompletableFuture, Runnable)}, and registers its query, if any,
   * for {@link #endOverdue}.
   */
  void post(CompletableFuture<?> future, Runnable task, Queries.@Nullable Query<?, ?> query) {
    lock.lock();
    try {
      if (unfinished.containsKey(future)) {
        tasks.put(future, task);
        if (query != null) {
          queries.put(future, query);
        }
      }
    } finally {
      lock.unlock();
    }
    log.ports.wakeUp();
  }

  /** Runs the queued tasks, up to the limit for one round. Apply thread only. */
  void run() {
    for (int i = 0; i < MAX_CALLS_PER_ROUND; i++) {
      Runnable task = poll();
      if (task == null) {
        return;
      }
      task.run();
    }
    log.ports.wakeUp();
  }

  private @Nullable Runnable poll() {
    lock.lock();
    try {
      return tasks.isEmpty() ? null : tasks.remove(tasks.keySet().iterator().next());
    } finally {
      lock.unlock();
    }
  }

  /** Times out overdue queries. Another thread calls this while the apply thread is stuck. */
  void endOverdue(long nowNanos) {
    Completions completions = new Completions(log.callbacks);
    lock.lock();
    try {
      for (var all = queries.values().iterator(); all.hasNext(); ) {
        Queries.Query<?, ?> query = all.next();
        if (nowNanos - query.deadlineNanos() >= 0) {
          completions.add(query.late());
          all.remove();
        }
      }
    } finally {
      lock.unlock();
    }
    completions.flush();
  }

  /** Fails all unfinished calls of a closed state machine. */
  void failAll(RaftLogException withoutEffect, RaftLogException unknown) {
    Completions completions = new Completions(log.callbacks);
    lock.lock();
    try {
      unfinished.forEach(
          (future, effect) ->
              completions.fail(future, effect == Effect.NONE ? withoutEffect : unknown));
      unfinished.clear();
    } finally {
      lock.unlock();
    }
    completions.flush();
  }
}
