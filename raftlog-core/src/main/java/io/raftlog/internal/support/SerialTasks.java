package io.raftlog.internal.support;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs tasks one at a time, in order, on the threads that submit them. If no task is running, the
 * submitting thread runs its own task and all tasks that are queued meanwhile. If a running task
 * submits another task, the new task starts only after the running task has returned. Thread-safe.
 */
public final class SerialTasks implements Executor {
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger unfinished = new AtomicInteger();

  /** Runs or queues a task, which must not block. */
  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    if (unfinished.getAndIncrement() == 0) {
      do {
        Callbacks.run(tasks.remove());
      } while (unfinished.decrementAndGet() > 0);
    }
  }
}
