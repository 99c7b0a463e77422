package io.raftlog.internal.support.threads;

import io.raftlog.internal.shared.RateLimit;
import io.raftlog.internal.shared.ThreadSet;
import io.raftlog.internal.support.Callbacks;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes futures on an application's executor, which may have many threads. With one thread the
 * tasks keep their order. Thread-safe.
 *
 * <p>Each submission to the executor, a <i>turn</i>, runs several tasks. A thread that takes a task
 * first makes sure that another turn is queued for the next task, so that a callback may wait for a
 * future that a later task completes. The node's event loop calls the executor at most once for
 * each batch of tasks.
 */
public final class SharedCallbacks implements Callbacks {
  private static final Logger LOG = LoggerFactory.getLogger(SharedCallbacks.class);

  /**
   * The number of consecutive calls of {@link #watch} without progress after which the executor
   * counts as stalled. Counting calls instead of time keeps a JVM pause from looking like a stall.
   */
  private static final int STALLED_WATCHES = 3;

  /** Lets a burst wait in the executor's queue a few times, instead of once for each task. */
  private static final int TASKS_PER_TURN = 256;

  /** Keeps turns from piling up in the executor, as one turn can run the tasks of many batches. */
  private static final int MAX_QUEUED_TURNS = 4;

  /** The instance whose tasks the thread is running. */
  private static final ThreadLocal<@Nullable SharedCallbacks> CURRENT = new ThreadLocal<>();

  private final Executor executor;
  private final RejectedCallbacks rejected;
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

  /** Turns that were submitted to the executor and have not begun. */
  private final AtomicInteger turns = new AtomicInteger();

  /** Calls of {@link #watch} that found waiting tasks since a task last started. */
  private final AtomicInteger idleWatches = new AtomicInteger();

  /** Whether a batch has relied on queued turns, which an executor drops if it is shut down. */
  private final AtomicBoolean hasSkippedTurn = new AtomicBoolean();

  /** True from a stall until no task is waiting. */
  private volatile boolean isRecovering;

  private volatile boolean isClosed;

  private final RateLimit warnings = RateLimit.forWarnings();

  // The oldest waiting task at the last call of {@link #watch}. Used only by the thread that calls
  // that method.
  private @Nullable Runnable seen;
  private long seenSinceNanos;

  public SharedCallbacks(Executor executor, ThreadSet threads) {
    this.rejected = new RejectedCallbacks(threads);
    this.executor = executor;
  }

  @Override
  public void executeAll(List<Runnable> tasks) {
    Turn turn = new Turn();
    waiting.addAll(tasks);
    if (turns.get() >= MAX_QUEUED_TURNS && !isClosed) {
      hasSkippedTurn.set(true);
    } else if (!turn.handOver()) {
      runTasks();
    }
  }

  private void submitSkippedTurn() {
    if (hasSkippedTurn.getAndSet(false) && !waiting.isEmpty() && !handOver()) {
      runTasks();
    }
  }

  /** Call this when {@link #watch} is no longer called. Later tasks still run. */
  public void close() {
    isClosed = true;
    submitSkippedTurn();
    rejected.close();
  }

  /**
   * Logs a warning if tasks are waiting but the executor has started none for seconds. That happens
   * when callbacks block all its threads while waiting for other futures. Must be called about once
   * a second, by one thread.
   */
  public void watch(long nowNanos) {
    Runnable oldest = waiting.peek();
    idleWatches.updateAndGet(count -> oldest == null ? 0 : Math.min(count + 1, STALLED_WATCHES));
    if (oldest == null) {
      isRecovering = false;
    } else if (isStalled()) {
      isRecovering = true;
    }
    if (oldest == seen) {
      submitSkippedTurn();
    }
    if (oldest == null || oldest != seen) {
      seen = oldest;
      seenSinceNanos = nowNanos;
    } else if (nowNanos - seenSinceNanos >= CallbackQueue.MAX_BLOCK_NANOS
        && warnings.isDue(nowNanos)) {
      LOG.warn(
          "the callbackExecutor has run nothing for {} s though futures are due: all its threads are busy, or blocked by callbacks that wait for these futures. Give it more threads, or compose futures (thenCompose) instead of waiting for them",
          TimeUnit.NANOSECONDS.toSeconds(nowNanos - seenSinceNanos));
    }
  }

  @Override
  public boolean isStalled() {
    return idleWatches.get() >= STALLED_WATCHES;
  }

  /** Whether the calling thread is running a callback on an application's executor. */
  public static boolean isInCallback() {
    return CURRENT.get() != null;
  }

  /**
   * Whether the caller is a callback that must not wait for other futures, because its executor has
   * stalled and has not caught up since.
   */
  public static boolean mustCallerReturn() {
    SharedCallbacks current = CURRENT.get();
    return current != null && current.isRecovering;
  }

  /**
   * If the caller is a callback, makes sure that a stall of its executor is detected. The callback
   * may be waiting for the futures of another node or client that shares the executor.
   */
  public static void probeCallersExecutor() {
    SharedCallbacks current = CURRENT.get();
    if (current != null && current.waiting.isEmpty()) {
      current.execute(() -> {});
    }
  }

  private void runTasks() {
    SharedCallbacks outer;
    try {
      outer = CURRENT.get();
      CURRENT.set(this);
    } catch (OutOfMemoryError e) {
      runWaiting(); // The futures must complete even if the thread cannot be marked.
      return;
    }
    try {
      runWaiting();
    } finally {
      CURRENT.set(outer);
    }
  }

  private void runWaiting() {
    boolean continues = true;
    for (int count = 1; continues; count++) {
      Runnable next = waiting.poll();
      if (next == null) {
        isRecovering = false;
        return;
      }
      if (idleWatches.get() != 0) {
        idleWatches.set(0);
      }
      boolean lacksSuccessor = !waiting.isEmpty() && turns.get() <= 0 && !handOver();
      Callbacks.run(next);
      // Leave an interrupt to the executor, so that it does not reach an unrelated callback.
      continues =
          lacksSuccessor || (count < TASKS_PER_TURN && !Thread.currentThread().isInterrupted());
    }
  }

  private boolean handOver() {
    try {
      return new Turn().handOver();
    } catch (OutOfMemoryError e) {
      return false;
    }
  }

  /**
   * Runs the next tasks when the executor runs this turn. An executor may do that directly on the
   * submitting thread. The turn then only sets a flag, because otherwise the tasks would nest
   * recursively.
   */
  private final class Turn implements Runnable {
    private final Thread submitter = Thread.currentThread();

    // Whether the call that submitted this turn has returned. Used only by the submitting thread.
    private boolean submitted;
    private boolean ranInline;

    /** Submits this turn. Returns false if the calling thread has to run the next task itself. */
    boolean handOver() {
      turns.incrementAndGet();
      try {
        executor.execute(this);
      } catch (Throwable e) {
        // Reset the count of turns, because an executor that was shut down may have dropped turns
        // that will never run.
        turns.set(1);
        rejected.execute(this, e);
      }
      submitted = true;
      return !ranInline;
    }

    @Override
    public void run() {
      turns.decrementAndGet();
      if (Thread.currentThread() == submitter && !submitted) {
        ranInline = true;
      } else {
        runTasks();
      }
    }
  }
}
