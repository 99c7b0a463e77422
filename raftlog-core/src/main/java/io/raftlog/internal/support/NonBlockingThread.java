package io.raftlog.internal.support;

/**
 * A thread that must not block, because others wait for it: the event loop, and the threads that
 * complete futures. Code that waits for a future on such a thread may deadlock.
 */
public final class NonBlockingThread extends Thread {
  /** Set on a thread of the transport while it runs a round of the loop. */
  private static final ThreadLocal<Boolean> LENT = new ThreadLocal<>();

  /** Creates a daemon thread. */
  public NonBlockingThread(Runnable task, String name) {
    super(task, name);
    setDaemon(true);
  }

  /**
   * Whether the calling thread must not block: it is a {@code NonBlockingThread}, or is running a
   * round of the loop.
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
    if (isCurrent()) {
      throw new IllegalStateException(
          "a blocking call on thread %s may deadlock, because futures depend on that thread; nothing was done. Use the asynchronous method, or call from another thread"
              .formatted(Thread.currentThread().getName()));
    }
  }

  /** Records that the calling thread begins a round of the loop. */
  public static void lend() {
    LENT.set(true);
  }

  /** Records that the calling thread has ended a round of the loop. */
  public static void takeBack() {
    LENT.set(false);
  }
}
