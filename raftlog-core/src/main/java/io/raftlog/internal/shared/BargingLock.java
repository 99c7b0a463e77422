package io.raftlog.internal.shared;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A lock for state that the application's threads share with the event loop, or with another {@link
 * NonBlockingThread}. Such a thread waits for the lock's holder, but overtakes waiters that cannot
 * run. Thread-safe.
 *
 * <p>An ordinary lock can stall the event loop although nobody holds the lock:
 *
 * <ol>
 *   <li>A virtual thread queues for the lock, and the event loop queues behind it.
 *   <li>The holder unlocks, which wakes only the first waiter.
 *   <li>That virtual thread gets no carrier thread for as long as other virtual threads compute.
 * </ol>
 *
 * <p>A virtual thread also loses its carrier if it parks while it holds the lock. Code under a lock
 * that the event loop needs should therefore not wait for a second lock.
 *
 * <p>The task queues of the thread pools use the JDK's ordinary locks.
 */
public final class BargingLock extends ReentrantLock {
  private static final long serialVersionUID = 1;

  /** How long a non-blocking thread stays in the queue before it tries to overtake again. */
  private static final long RETRY_MILLIS = 1;

  @Override
  public void lock() {
    if (tryLock()) {
      return;
    }
    if (NonBlockingThread.isCurrent()) {
      barge();
    } else {
      super.lock();
    }
  }

  /** Does not use {@code Uninterruptibly}, whose lambda could not be allocated on a full heap. */
  private void barge() {
    boolean isLocked = false;
    boolean wasInterrupted = false;
    while (!isLocked) {
      try {
        // The lock is not fair, so each attempt takes a free lock regardless of the queue.
        isLocked = tryLock(RETRY_MILLIS, TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        wasInterrupted = true;
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
