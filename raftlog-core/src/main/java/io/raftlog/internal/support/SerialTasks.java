package io.raftlog.internal.support;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs tasks one at a time, in order, without a thread of its own: a caller that finds none running
 * runs all that are queued. A task that a task adds runs after it, not inside it. Thread-safe.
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
