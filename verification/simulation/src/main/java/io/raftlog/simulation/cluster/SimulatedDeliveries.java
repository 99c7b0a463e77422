package io.raftlog.simulation.cluster;

import io.raftlog.internal.subscription.DeliveryThreads;
import io.raftlog.internal.support.TaskTimer;
import java.util.ArrayList;
import java.util.List;

/**
 * Simulates the threads on which a process calls its subscribers: tasks run after a random delay,
 * in any order.
 */
final class SimulatedDeliveries implements DeliveryThreads, TaskTimer {
  private static final long MAX_DELAY_NANOS = 500_000;

  private final World world;
  private final ReplicaProcess process;
  private final SeededRandom random;
  private final List<Runnable> waiting = new ArrayList<>();
  private boolean draining;

  SimulatedDeliveries(World world, ReplicaProcess process, SeededRandom random) {
    this.world = world;
    this.process = process;
    this.random = random;
  }

  @Override
  public void execute(Runnable task) {
    if (draining) {
      world.watch(task);
      return;
    }
    waiting.add(task);
    world.queue.after(
        random.nextLong(MAX_DELAY_NANOS),
        () -> {
          if (process.isAlive() && waiting.remove(task)) {
            world.watch(task);
          }
        });
  }

  @Override
  public void execute(Runnable task, long delayNanos) {
    world.queue.after(
        delayNanos,
        () -> {
          if (process.isAlive()) {
            world.watch(task);
          }
        });
  }

  @Override
  public Runnable repeat(Runnable task, long intervalNanos) {
    throw new UnsupportedOperationException("subscriptions have no periodic tasks");
  }

  @Override
  public TaskTimer timer() {
    return this;
  }

  @Override
  public boolean hasWaitingTasks() {
    return random.chance(0.2);
  }

  @Override
  public long nowNanos() {
    return world.now();
  }

  /** Runs all waiting tasks, because the process is closing. */
  void drain() {
    draining = true;
    List.copyOf(waiting).forEach(world::watch);
    waiting.clear();
  }
}
