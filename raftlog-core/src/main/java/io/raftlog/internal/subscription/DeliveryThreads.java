package io.raftlog.internal.subscription;

import io.raftlog.internal.support.TaskTimer;

/** The threads that call subscribers. Thread-safe. */
public interface DeliveryThreads {
  /**
   * Runs a task that may block or take long, on a thread of its own. After the node was closed
   * there are no threads any more, and the task runs immediately, on the calling thread.
   *
   * @param task never throws
   */
  void execute(Runnable task);

  /** The clock and the timer of the node or client that owns these threads. */
  TaskTimer timer();

  /** Whether tasks are waiting for a thread, in which case a long-running task should yield. */
  boolean hasWaitingTasks();

  /** Returns an action that interrupts the calling thread. */
  default Runnable interrupter() {
    return Thread.currentThread()::interrupt;
  }

  /** Clears the calling thread's interrupt flag. */
  default void clearInterrupt() {
    var unused = Thread.interrupted();
  }
}
