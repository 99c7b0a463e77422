package io.raftlog.internal.support.threads;

import io.raftlog.NodeId;
import io.raftlog.internal.support.NonBlockingThread;
import io.raftlog.internal.support.TaskTimer;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs short tasks later, on a thread that ends with the node. The thread behind {@link
 * java.util.concurrent.CompletableFuture#delayedExecutor} never ends, and holds the class loader of
 * the application that used it first. Any thread.
 */
public final class NodeTimer implements TaskTimer {
  private final ScheduledThreadPoolExecutor thread;

  /** Starts the thread at once: it is needed most when no other thread can be started. */
  public NodeTimer(NodeId node) {
    thread =
        new ScheduledThreadPoolExecutor(
            1, task -> new NonBlockingThread(task, "raftlog-" + node + "-timer"));
    thread.prestartCoreThread();
  }

  @Override
  public long nowNanos() {
    return System.nanoTime();
  }

  /**
   * Runs a task once. After {@link #shutdown} it runs at once, on the calling thread.
   *
   * @param task never blocks
   */
  @Override
  public void execute(Runnable task, long delayNanos) {
    try {
      var unused = thread.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      task.run();
    }
  }

  /**
   * Runs a task again and again until {@link #shutdown}.
   *
   * @param task never blocks, never throws
   * @return ends the repetition earlier
   */
  @Override
  public Runnable repeat(Runnable task, long intervalNanos) {
    try {
      Future<?> repeated =
          thread.scheduleWithFixedDelay(task, intervalNanos, intervalNanos, TimeUnit.NANOSECONDS);
      return () -> repeated.cancel(false);
    } catch (RejectedExecutionException e) {
      return () -> {}; // shut down already
    }
  }

  /** Ends the thread when the delayed tasks that it has have run. */
  public void shutdown() {
    thread.shutdown();
  }
}
