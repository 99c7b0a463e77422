package io.raftlog.benchmarks.comparison;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Divides a limited time among consecutive tasks, by weight. Time that a task does not use goes to
 * the later tasks. Used by one thread.
 */
public final class Budget {
  /**
   * The current task's weight counts this many times. Most tasks finish early, so a strictly
   * proportional limit would stop a slow task and leave time unused at the end.
   */
  private static final int OVERBOOKING = 2;

  private final LongSupplier nanoClock;
  private final long endNanos;
  private long remainingWeight;

  /** Starts the time, which is for tasks with the given total weight. */
  public Budget(Duration time, long totalWeight, LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.endNanos = nanoClock.getAsLong() + time.toNanos();
    this.remainingWeight = totalWeight;
  }

  /** Returns the time limit of the next task, which is zero if no time is left. */
  public Duration next(int weight) {
    remainingWeight = Math.max(0, remainingWeight - weight);
    long own = (long) OVERBOOKING * weight;
    return Duration.ofNanos(Math.max(0, endNanos - nanoClock.getAsLong()))
        .multipliedBy(own)
        .dividedBy(own + remainingWeight);
  }
}
