package io.raftlog.simulation.operations;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Simulates a thread pool. A task counts as finished once it has begun. Owned by the run's thread.
 */
final class SimulatedPool extends AbstractExecutorService {
  private final Executor later;
  private int pendingTasks;
  private boolean isShutDown;

  /** Creates a pool. {@code later} runs a task after the pool's delay. */
  SimulatedPool(Executor later) {
    this.later = later;
  }

  @Override
  public void execute(Runnable task) {
    if (isShutDown) {
      throw new RejectedExecutionException("the pool is shut down");
    }
    pendingTasks++;
    later.execute(
        () -> {
          pendingTasks--;
          task.run();
        });
  }

  @Override
  public void shutdown() {
    isShutDown = true;
  }

  /** Treats the pending tasks as running tasks that ignore their interrupt. */
  @Override
  public List<Runnable> shutdownNow() {
    shutdown();
    return List.of();
  }

  @Override
  public boolean isShutdown() {
    return isShutDown;
  }

  @Override
  public boolean isTerminated() {
    return isShutDown && pendingTasks == 0;
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    throw new UnsupportedOperationException("simulated code must wait through its runtime");
  }
}
