package io.raftlog.internal.replica.port;

import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Hands work from other threads to a replica's loop. Any thread may call this class.
 *
 * @param always runs a task on the loop even if the replica has stopped, so that the task can fail
 *     its caller's future
 * @param isRunning whether the replica is still running; called on the loop
 * @param stop stops the replica permanently; called on the loop
 * @param repairs handles a failed read; called on the loop
 */
public record LoopTasks(
    Executor always,
    BooleanSupplier isRunning,
    Consumer<Throwable> stop,
    Consumer<FailedRead> repairs) {
  /** Runs a task on the loop, unless the replica has stopped by then. */
  public void execute(Runnable task) {
    always.execute(() -> runIfRunning(task));
  }

  /** Makes the event loop run this replica again soon. */
  public void wakeUp() {
    always.execute(() -> {});
  }

  /** Runs a task now, unless the replica has stopped. Loop thread only. */
  public void runIfRunning(Runnable task) {
    if (isRunning.getAsBoolean()) {
      task.run();
    }
  }

  /** Stops the replica, because of a failure on another thread. */
  public void fail(Throwable cause) {
    execute(() -> stop.accept(cause));
  }

  /** Passes a failed read to the loop, which repairs the entry or fails the read. */
  public void readFailed(FailedRead read) {
    execute(() -> repairs.accept(read));
  }
}
