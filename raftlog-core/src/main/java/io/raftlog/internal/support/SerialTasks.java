package io.raftlog.internal.support;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * Runs tasks one at a time, in order, on the threads that submit them. If no task is running, the
 * submitting thread runs its own task and all tasks that are queued meanwhile. If a running task
 * submits another task, the new task starts only after the running task has returned. Thread-safe.
 *
 * <p>Tasks may keep arriving for minutes. The submitting thread has other duties, such as
 * completing futures, so it passes a long series on to another thread.
 */
public final class SerialTasks implements Executor {
  static final int MAX_TASKS_PER_THREAD = 256;

  private final Predicate<Runnable> tryHandOver;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger unfinished = new AtomicInteger();

  /**
   * {@code tryHandOver} starts its argument on another thread, or returns false if none is free.
   */
  public SerialTasks(Predicate<Runnable> tryHandOver) {
    this.tryHandOver = tryHandOver;
  }

  /** Runs or queues a task, which must not block. */
  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    if (unfinished.getAndIncrement() == 0) {
      drain();
    }
  }

  private void drain() {
    for (int count = 1; ; count++) {
      Callbacks.run(tasks.remove());
      if (unfinished.decrementAndGet() == 0
          || (count % MAX_TASKS_PER_THREAD == 0 && tryHandOver.test(this::drain))) {
        return;
      }
    }
  }
}
