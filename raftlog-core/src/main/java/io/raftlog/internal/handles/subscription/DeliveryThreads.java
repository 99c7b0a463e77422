package io.raftlog.internal.handles.subscription;

import java.util.concurrent.atomic.AtomicBoolean;

/** The threads that call subscribers. Any thread. */
public interface DeliveryThreads {
  /**
   * Runs a task that may block or take long, on a thread of its own. After the node was closed
   * there are no threads any more, and it runs immediately, on the calling thread.
   *
   * @param task never throws
   */
  void execute(Runnable task);

  /**
   * Runs a short task after a delay.
   *
   * @param task never blocks
   */
  void executeLater(Runnable task, long delayNanos);

  /** Whether tasks are waiting for a thread, in which case a long-running task should yield. */
  boolean areShort();

  /**
   * Runs a short task periodically. The task must not throw.
   *
   * @return an action that cancels the task
   */
  default Runnable repeat(Runnable task, long intervalNanos) {
    AtomicBoolean isCancelled = new AtomicBoolean();
    repeat(task, intervalNanos, isCancelled);
    return () -> isCancelled.set(true);
  }

  private void repeat(Runnable task, long intervalNanos, AtomicBoolean isCancelled) {
    executeLater(
        () -> {
          if (!isCancelled.get()) {
            task.run();
            repeat(task, intervalNanos, isCancelled);
          }
        },
        intervalNanos);
  }

  /** Returns an action that interrupts the calling thread. */
  default Runnable interrupter() {
    return Thread.currentThread()::interrupt;
  }

  /** Clears the calling thread's interrupt flag. */
  default void clearInterrupt() {
    var unused = Thread.interrupted();
  }

  /** The monotonic clock. */
  default long nowNanos() {
    return System.nanoTime();
  }
}
