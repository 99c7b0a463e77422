package io.raftlog.internal.shared;

/**
 * A thread that must not block, because others wait for it: the event loop, and the threads that
 * complete futures. Code that waits for a future on such a thread may deadlock.
 */
public final class NonBlockingThread extends Thread {
  /**
   * True on another thread, such as the transport's I/O thread, while it temporarily does the work
   * of the node's event loop.
   */
  private static final ThreadLocal<Boolean> LENT = new ThreadLocal<>();

  /** Only {@link IsolatedThreads} creates these threads. */
  NonBlockingThread(Runnable task, String name) {
    super(null, task, name, 0, false);
  }

  /**
   * Whether the calling thread must not block: it is a {@code NonBlockingThread}, or is temporarily
   * doing the work of the event loop.
   */
  public static boolean isCurrent() {
    return Thread.currentThread() instanceof NonBlockingThread || Boolean.TRUE.equals(LENT.get());
  }

  /**
   * Checks that the calling thread may wait for a future.
   *
   * @throws IllegalStateException if the calling thread must not block
   */
  public static void checkMayWait() {
    checkMayWait("Use a method that returns a future, or call from another thread");
  }

  /**
   * Checks that the calling thread may wait for a future.
   *
   * @param advice what the caller can do instead, for the exception's message
   * @throws IllegalStateException if the calling thread must not block
   */
  public static void checkMayWait(String advice) {
    if (isCurrent()) {
      throw new IllegalStateException(
          "a blocking call on thread %s may deadlock, because futures depend on that thread; nothing was done. %s"
              .formatted(Thread.currentThread().getName(), advice));
    }
  }

  /**
   * Marks the calling thread as doing the work of the event loop, so that it must not block until
   * {@link #takeBack}.
   */
  public static void lend() {
    LENT.set(true);
  }

  /** Removes the mark that {@link #lend} has set on the calling thread. */
  public static void takeBack() {
    LENT.set(false);
  }
}
