package io.raftlog.admin;

import io.raftlog.NodeId;
import io.raftlog.internal.shared.ModuleThreads;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Runs requests on a bounded number of threads, each with a deadline. Thread-safe.
 *
 * <p>The JDK's server reads and writes on these threads without a timeout; its own timeouts are
 * system properties, which would affect the whole JVM. A thread that misses its deadline is
 * therefore interrupted, which closes its connection.
 */
final class Workers implements Executor {
  static final int THREADS = 16;

  /**
   * The maximum number of queued requests. The server closes the connection of any further request.
   */
  private static final int MAX_QUEUED = 64;

  private final Duration headerTimeout;
  private final ThreadPoolExecutor pool;
  private final ScheduledThreadPoolExecutor timer;
  private final ReentrantLock lock = new ReentrantLock();

  /** Guarded by the lock. */
  private final Map<Thread, ScheduledFuture<?>> deadlines = new HashMap<>();

  Workers(NodeId node, Duration headerTimeout) {
    this.headerTimeout = headerTimeout;
    ThreadFactory threads = daemons(node);
    pool =
        new ThreadPoolExecutor(
            THREADS, THREADS, 10, TimeUnit.SECONDS, new ArrayBlockingQueue<>(MAX_QUEUED), threads);
    pool.allowCoreThreadTimeOut(true);
    timer = new ScheduledThreadPoolExecutor(1, threads, new ThreadPoolExecutor.DiscardPolicy());
    timer.setRemoveOnCancelPolicy(true);
  }

  static ThreadFactory daemons(NodeId node) {
    return ModuleThreads.factory("raftlog-" + node + "-admin");
  }

  Duration headerTimeout() {
    return headerTimeout;
  }

  /** Runs a short task later, unless it is cancelled or these workers are closed. */
  ScheduledFuture<?> schedule(Duration time, Runnable task) {
    return timer.schedule(task, time.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Runs a short task periodically until these workers are closed. */
  void repeat(Duration interval, Runnable task) {
    long nanos = interval.toNanos();
    var unused = timer.scheduleWithFixedDelay(task, nanos, nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void execute(Runnable request) {
    pool.execute(
        () -> {
          try {
            resetDeadline(headerTimeout);
            request.run();
          } finally {
            clearDeadline();
          }
        });
  }

  /** Moves the deadline of the calling thread's request to this long from now. */
  void resetDeadline(Duration time) {
    Thread thread = Thread.currentThread();
    lock.lock();
    try {
      cancel(deadlines.put(thread, schedule(time, () -> interruptIfLate(thread))));
    } finally {
      lock.unlock();
    }
  }

  private void clearDeadline() {
    lock.lock();
    try {
      cancel(deadlines.remove(Thread.currentThread()));
    } finally {
      lock.unlock();
    }
  }

  /**
   * Interrupts a thread whose deadline has passed. This is atomic with the end of a request, so
   * that the thread's next request is not interrupted.
   */
  private void interruptIfLate(Thread thread) {
    lock.lock();
    try {
      ScheduledFuture<?> deadline = deadlines.get(thread);
      if (deadline != null && deadline.getDelay(TimeUnit.NANOSECONDS) <= 0) {
        thread.interrupt();
      }
    } finally {
      lock.unlock();
    }
  }

  private static void cancel(@Nullable ScheduledFuture<?> deadline) {
    if (deadline != null) {
      deadline.cancel(false);
    }
  }

  void close() {
    pool.shutdownNow();
    timer.shutdownNow();
  }
}
