package io.raftlog.internal.shared;

/** Runs waits that an interrupt must not end, such as the wait for a closing thread. */
public final class Uninterruptibly {
  private Uninterruptibly() {}

  /** A wait that can be interrupted. */
  public interface Wait {
    void await() throws InterruptedException;
  }

  /**
   * Runs a wait to completion, and repeats it after each interrupt. Restores the thread's interrupt
   * flag afterwards.
   */
  public static void await(Wait wait) {
    boolean interrupted = false;
    for (boolean over = false; !over; ) {
      try {
        wait.await();
        over = true;
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
