package io.raftlog.internal.support;

import java.util.List;
import java.util.concurrent.Executor;
import org.slf4j.LoggerFactory;

/** Runs the tasks that complete users' futures. Never rejects a task. Thread-safe. */
public interface Callbacks extends Executor {
  /**
   * Runs a task. If there is no memory to queue the task, the calling thread runs it, because the
   * task would otherwise be lost.
   */
  @Override
  default void execute(Runnable task) {
    try {
      executeAll(List.of(task));
    } catch (OutOfMemoryError e) {
      run(task);
    }
  }

  /**
   * Runs several tasks, started in their order. A task that blocks does not delay the others while
   * there is a free thread. Throws only when out of memory, and then runs none of them.
   */
  void executeAll(List<Runnable> tasks);

  /**
   * Returns whether tasks have been waiting for several seconds without the application's executor
   * starting any of them.
   */
  default boolean isStalled() {
    return false;
  }

  /** Adapts an executor that runs one task at a time, for tests and the simulator. */
  static Callbacks onOneThread(Executor executor) {
    return tasks -> executor.execute(() -> tasks.forEach(Runnable::run));
  }

  /** Runs a task and logs what it throws. Never throws, so that the remaining tasks run. */
  static void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable e) {
      try {
        LoggerFactory.getLogger(Callbacks.class).error("a future could not be completed", e);
      } catch (Throwable again) {
        // Logging failed too, probably for lack of memory. Nothing more can be done.
      }
    }
  }
}
