package io.raftlog.benchmarks.pipeline;

import io.raftlog.benchmarks.scenario.Progress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Repeats a load for a fixed time, and checks whether its rate has become steady. */
final class WarmUp {
  private static final int STEADY_PASSES = 3;
  private static final double STEADY_RATIO = 1.1;

  /** Runs a load once, and returns its rate. */
  interface Pass {
    double run() throws InterruptedException;
  }

  private WarmUp() {}

  /**
   * Repeats the pass for the whole duration, and returns whether the last three rates are within
   * 10% of each other. A steady rate does not end the warm-up early, because the rate can plateau
   * while the JIT compiler is still busy.
   */
  static boolean run(Duration duration, Pass pass) throws InterruptedException {
    List<Double> rates = new ArrayList<>();
    long startNanos = System.nanoTime();
    while (System.nanoTime() - startNanos < duration.toNanos()) {
      rates.add(pass.run());
    }
    System.err.println(
        Progress.MARK + "warm-up, records/s: " + rates.stream().map(Math::round).toList());
    return isSteady(rates);
  }

  static boolean isSteady(List<Double> rates) {
    var last =
        rates.stream()
            .skip(Math.max(0, rates.size() - STEADY_PASSES))
            .mapToDouble(Double::doubleValue)
            .summaryStatistics();
    return last.getCount() == STEADY_PASSES && last.getMax() < STEADY_RATIO * last.getMin();
  }
}
