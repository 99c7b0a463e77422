package io.raftlog.internal.subscription;

import io.raftlog.internal.support.TaskTimer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** An executor and timer that queues tasks until the test runs them. */
final class ManualThreads implements DeliveryThreads, TaskTimer {
  final List<Long> delays = new ArrayList<>();
  boolean shortOfThreads;
  boolean isHeapFull;
  long nowNanos;

  /** How far the clock moves each time it is read. */
  long stepNanos;

  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final ArrayDeque<Runnable> later = new ArrayDeque<>();

  @Override
  public void execute(Runnable task) {
    checkHeap();
    tasks.add(task);
  }

  @Override
  public void execute(Runnable task, long delayNanos) {
    delays.add(delayNanos);
    later.add(task);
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
    return shortOfThreads;
  }

  @Override
  public long nowNanos() {
    checkHeap();
    nowNanos += stepNanos;
    return nowNanos;
  }

  private void checkHeap() {
    if (isHeapFull) {
      throw new OutOfMemoryError();
    }
  }

  /** Runs tasks until none is left, and returns how many ran. */
  int runAll() {
    int count = 0;
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
      count++;
    }
    return count;
  }

  void runOne() {
    tasks.remove().run();
  }

  /** Runs the oldest delayed task, and then all immediate tasks. */
  void runLater() {
    later.remove().run();
    runAll();
  }
}
