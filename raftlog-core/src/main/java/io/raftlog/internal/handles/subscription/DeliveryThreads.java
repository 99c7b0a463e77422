package io.raftlog.internal.handles.subscription;

/** Runs the calls of subscribers. Any thread. */
public interface DeliveryThreads {
  /**
   * Runs a task that may block or take long, on a thread of its own. After the node was closed
   * there are no threads any more, and it runs at once, on the calling thread.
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

  /** Whether tasks wait for a thread, so that one that has run for long should let others run. */
  boolean areShort();

  /** Clears the calling thread's interrupt flag. */
  default void clearInterrupt() {
    var unused = Thread.interrupted();
  }

  /** The steady clock. */
  default long nowNanos() {
    return System.nanoTime();
  }
}
