package io.raftlog.internal.support;

/**
 * A thread that calls a function, a <i>round</i>, repeatedly. Between rounds, the thread sleeps
 * until it is woken or the pause that the last round returned has passed. The simulator replaces
 * the thread. Thread-safe.
 */
public interface Rounds {
  /**
   * Starts the thread. The first round runs after {@code firstPauseNanos}, or earlier if the thread
   * is woken.
   */
  void start(long firstPauseNanos);

  /** Lets the thread start at the first wake-up, or immediately if a wake-up has already come. */
  void enable();

  void wakeUp();

  /** Lets the current round be the last one. Does not wait. */
  void end();

  /** Stops after the current round, and waits for it to end. */
  void stop() throws InterruptedException;

  /**
   * Waits for the thread to end until a deadline, then interrupts it. Returns immediately if called
   * on that thread.
   */
  void awaitEnd(long deadlineNanos);
}
