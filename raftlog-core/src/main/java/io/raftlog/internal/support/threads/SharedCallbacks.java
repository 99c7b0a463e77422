package io.raftlog.internal.support.threads;

import io.raftlog.internal.shared.RateLimit;
import io.raftlog.internal.support.Callbacks;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes futures on an application's executor, which may have many threads. Each task is
 * submitted separately, so that a callback may wait for a future that another task completes. With
 * one thread the tasks keep their order.
 *
 * <p>Each submission to the executor, a <i>turn</i>, runs one task. A thread that takes a task
 * first makes sure that another turn is submitted for the next task. So the node's event loop calls
 * the executor once, however many tasks there are, and all further calls come from the executor's
 * own threads. The executor never holds more turns than there are tasks.
 */
public final class SharedCallbacks implements Callbacks {
  private static final Logger LOG = LoggerFactory.getLogger(SharedCallbacks.class);

  /**
   * The number of consecutive calls of {@link #watch} without progress after which the executor
   * counts as stalled. Counting calls instead of time keeps a JVM pause from looking like a stall.
   */
  private static final int STALLED_WATCHES = 3;

  private final Executor executor;
  private final RejectedCallbacks rejected = new RejectedCallbacks();
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

  /** Turns that were submitted to the executor and have not begun. */
  private final AtomicInteger turns = new AtomicInteger();

  /** Calls of {@link #watch} that found waiting tasks since a task last started. */
  private final AtomicInteger idleWatches = new AtomicInteger();

  private final RateLimit warnings = RateLimit.forWarnings();

  // The oldest waiting task at the last call of {@link #watch}. Used only by the thread that calls
  // that method.
  private @Nullable Runnable seen;
  private long seenSinceNanos;

  public SharedCallbacks(Executor executor) {
    this.executor = executor;
  }

  @Override
  public void executeAll(List<Runnable> tasks) {
    Turn turn = new Turn();
    waiting.addAll(tasks);
    if (!turn.handOver()) {
      runNext();
    }
  }

  /**
   * Logs a warning if tasks are waiting but the executor has started none for seconds. That happens
   * when callbacks block all its threads while waiting for other futures. Must be called about once
   * a second, by one thread.
   */
  public void watch(long nowNanos) {
    Runnable oldest = waiting.peek();
    idleWatches.updateAndGet(count -> oldest == null ? 0 : Math.min(count + 1, STALLED_WATCHES));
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

  @Override
  public void probe() {
    if (waiting.isEmpty()) {
      execute(() -> {});
    }
  }

  private void runNext() {
    boolean continues = true;
    while (continues) {
      Runnable next = waiting.poll();
      if (next == null) {
        return;
      }
      if (idleWatches.get() != 0) {
        idleWatches.set(0);
      }
      continues = !waiting.isEmpty() && turns.get() <= 0 && !handOver();
      Callbacks.run(next);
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
   * Runs the next task when the executor runs this turn. An executor may do that directly on the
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
        runNext();
      }
    }
  }
}
