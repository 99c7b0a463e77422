package io.raftlog.internal.shared;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Creates the threads, pools and timers of raftlog's modules. The threads are daemons, and inherit
 * no thread-local values. Their context class loader is the one that was current when the factory,
 * pool or timer was created, so create it together with the object that it serves.
 */
public final class ModuleThreads {
  private static final int IDLE_SECONDS = 1;

  private ModuleThreads() {}

  /**
   * Creates a thread factory.
   *
   * @param name the name of each thread
   * @return the factory
   */
  public static ThreadFactory factory(String name) {
    IsolatedThreads threads = new IsolatedThreads();
    return task -> threads.mayBlock(task, name);
  }

  /**
   * Creates a pool whose tasks do not run in their submitter's trace under a tracing agent. It
   * needs no shutdown, because a thread ends after a second without work. The caller must limit the
   * number of queued tasks.
   *
   * @param name the name of each thread
   * @param maxThreads the maximum number of tasks that run concurrently
   * @return the pool
   */
  public static ThreadPoolExecutor pool(String name, int maxThreads) {
    return new IsolatedPool(
        maxThreads, maxThreads, IDLE_SECONDS, new LinkedBlockingQueue<>(), factory(name));
  }

  /**
   * Creates a timer that runs its tasks in a {@link #pool}. It needs no shutdown, because its
   * threads end when no task is scheduled or running.
   *
   * @param name the name of each thread
   * @param maxThreads the maximum number of tasks that run concurrently
   * @return the timer
   */
  public static Timer timer(String name, int maxThreads) {
    return new Timer(name, maxThreads);
  }

  /**
   * Runs tasks after a delay. It replaces the timer of {@code CompletableFuture}, whose thread the
   * whole JVM shares, and which belongs to the common pool on Java 25. Thread-safe.
   */
  public static final class Timer {
    private final ScheduledThreadPoolExecutor delays;
    private final Executor workers;

    private Timer(String name, int maxThreads) {
      workers = pool(name, maxThreads);
      delays = new ScheduledThreadPoolExecutor(1, factory(name));
      delays.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
      delays.allowCoreThreadTimeOut(true);
      delays.setRemoveOnCancelPolicy(true);
    }

    /**
     * Runs a task once.
     *
     * @param task the task, which may block
     * @param delay the time until the task is due
     * @return a future whose only use is to cancel and release the task before it is due
     */
    public Future<?> schedule(Runnable task, Duration delay) {
      return delays.schedule(
          () -> start(task), TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
    }

    private void start(Runnable task) {
      try {
        workers.execute(task);
      } catch (OutOfMemoryError noThread) {
        task.run(); // A lost timeout or retry would leave its caller waiting forever.
      }
    }

    /**
     * Returns an executor that runs each task after a delay.
     *
     * @param delay the time from a task's submission until it is due
     * @return the executor
     */
    public Executor after(Duration delay) {
      return task -> {
        var unused = schedule(task, delay);
      };
    }
  }
}
