package io.raftlog.internal.shared;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A pool whose tasks do not run in the trace of the thread that submitted them, because one task
 * often serves the records or futures of many callers. Idle threads end. Thread-safe.
 *
 * <p>A tracing agent captures the current context in {@link ThreadPoolExecutor#execute}, and
 * restores it while the submitted {@code Runnable} runs. This pool therefore submits a {@code
 * Runnable} that only hands the task to the worker, and runs the task in {@link #afterExecute},
 * when the agent has removed the context again. A rejection handler must not run what it is given.
 */
public class IsolatedPool extends ThreadPoolExecutor {
  private static final ThreadLocal<@Nullable Runnable> HANDED_OVER = new ThreadLocal<>();

  @SuppressWarnings("this-escape") // The pool has no thread yet, so the call starts nothing.
  public IsolatedPool(
      int coreThreads,
      int maxThreads,
      int idleSeconds,
      BlockingQueue<Runnable> queue,
      ThreadFactory threads) {
    super(coreThreads, maxThreads, idleSeconds, TimeUnit.SECONDS, queue, threads);
    super.allowCoreThreadTimeOut(true);
  }

  private record Handover(Runnable task) implements Runnable {
    @Override
    public void run() {
      try {
        HANDED_OVER.set(task);
      } catch (OutOfMemoryError e) {
        task.run(); // A lost task would leave its subscription or its futures waiting forever.
      }
    }
  }

  @Override
  public final void execute(Runnable task) {
    super.execute(new Handover(task));
  }

  @Override
  protected final void afterExecute(Runnable handover, @Nullable Throwable failure) {
    Runnable task = HANDED_OVER.get();
    if (task != null) {
      HANDED_OVER.set(null);
      task.run();
    }
  }
}
