package io.raftlog.simulation.operations;

import io.raftlog.internal.support.Rounds;
import io.raftlog.simulation.cluster.SimulatedThreads;
import java.util.function.LongSupplier;

/** Runs {@link Rounds} on a simulated thread. Owned by the run's thread. */
final class SimulatedRounds implements Rounds {
  private final ProcessRuntime runtime;
  private final SimulatedThreads thread;
  private final LongSupplier round;

  /** Whether each round is a job, which may block, and runs only after a wake-up. */
  private final boolean mayBlock;

  private boolean isEnabled;
  private boolean isWoken;

  private SimulatedRounds(
      ProcessRuntime runtime, SimulatedThreads thread, LongSupplier round, boolean mayBlock) {
    this.runtime = runtime;
    this.thread = thread;
    this.round = round;
    this.mayBlock = mayBlock;
  }

  static Rounds nonBlocking(ProcessRuntime runtime, LongSupplier round) {
    return new SimulatedRounds(runtime, runtime.newThread(), round, false);
  }

  static Rounds blocking(ProcessRuntime runtime, SimulatedThreads thread, Runnable round) {
    LongSupplier untilWoken =
        () -> {
          round.run();
          return Long.MAX_VALUE;
        };
    return new SimulatedRounds(runtime, thread, untilWoken, true);
  }

  /** Runs the first round without a pause, as if the thread had been woken. */
  @Override
  public void start(long firstPauseNanos) {
    isWoken = true;
    enable();
  }

  @Override
  public void enable() {
    isEnabled = true;
    if (!mayBlock) {
      thread.repeat(this::runRound);
    }
    if (isWoken) {
      schedule();
    }
  }

  @Override
  public void wakeUp() {
    if (!isWoken) {
      isWoken = true;
      if (isEnabled) {
        schedule();
      }
    }
  }

  private void schedule() {
    if (mayBlock) {
      thread.inBackground(() -> runtime.world.watch(this::runRound));
    } else {
      thread.wakeUp();
    }
  }

  private long runRound() {
    isWoken = false;
    return isEnabled ? round.getAsLong() : Long.MAX_VALUE;
  }

  @Override
  public void end() {
    isEnabled = false;
    thread.repeat(null);
  }

  @Override
  public void stop() {
    end();
    runtime.waitWhile(thread::isBusy);
  }

  @Override
  public void awaitEnd(long deadlineNanos) {
    long nowNanos = runtime.timer().nowNanos();
    runtime.waitWhile(() -> isEnabled || thread.isBusy(), nowNanos, deadlineNanos - nowNanos);
  }
}
