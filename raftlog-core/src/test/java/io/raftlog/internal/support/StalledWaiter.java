package io.raftlog.internal.support;

import static org.awaitility.Awaitility.await;

import io.raftlog.internal.shared.IsolatedThreads;
import java.time.Duration;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Imitates a virtual thread without a carrier, even on Java 17: a thread that is first in a lock's
 * queue, and does not run when it is woken.
 *
 * <p>A worker of a full {@link ForkJoinPool} calls the pool's {@code saturate} predicate when it
 * awaits a condition. The predicate blocks the worker, and a signal then moves the worker into the
 * lock's queue.
 */
public final class StalledWaiter {
  private StalledWaiter() {}

  /**
   * Runs a task as the event loop, and fails unless the task gets the lock ahead of a stalled
   * waiter.
   */
  public static void assertOvertakenBy(ReentrantLock lock, Runnable task) throws Exception {
    Semaphore stalled = new Semaphore(0);
    Semaphore carrier = new Semaphore(0);
    ForkJoinPool pool =
        new ForkJoinPool(
            1,
            ForkJoinPool.defaultForkJoinWorkerThreadFactory,
            null,
            false,
            1,
            1,
            1,
            unused -> {
              stalled.release();
              carrier.acquireUninterruptibly();
              return true;
            },
            1,
            TimeUnit.MINUTES);
    Condition condition = lock.newCondition();
    FutureTask<Boolean> result = new FutureTask<>(task, true);
    Thread loop = new IsolatedThreads().nonBlocking(result, "loop");
    try {
      pool.execute(() -> awaitSignal(lock, condition));
      await()
          .pollInterval(Duration.ofMillis(1))
          .atMost(Duration.ofSeconds(30))
          .until(stalled::tryAcquire);
      lock.lock();
      try {
        condition.signal();
        loop.start();
        await()
            .pollInterval(Duration.ofMillis(1))
            .atMost(Duration.ofSeconds(30))
            .until(() -> lock.hasQueuedThread(loop));
      } finally {
        lock.unlock();
      }
      result.get(30, TimeUnit.SECONDS);
    } finally {
      carrier.release();
      pool.shutdown();
    }
  }

  @SuppressWarnings("WaitNotInLoop") // The thread is stalled until after the signal.
  private static void awaitSignal(ReentrantLock lock, Condition condition) {
    lock.lock();
    try {
      condition.awaitUninterruptibly();
    } finally {
      lock.unlock();
    }
  }
}
