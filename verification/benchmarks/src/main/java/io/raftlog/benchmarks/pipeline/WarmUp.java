package io.raftlog.benchmarks.pipeline;

import io.raftlog.benchmarks.scenario.Progress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Repeats a load until its rate is steady. */
final class WarmUp {
  private static final int STEADY_PASSES = 3;
  private static final double STEADY_RATIO = 1.1;

  /** Runs a load once, and returns its rate. */
  interface Pass {
    double run() throws InterruptedException;
  }

  private WarmUp() {}

  /**
   * Repeats the pass until three consecutive rates are within 10% of each other. Returns false if
   * the time limit is reached first.
   */
  static boolean untilSteady(Duration limit, Pass pass) throws InterruptedException {
    List<Double> rates = new ArrayList<>();
    long startNanos = System.nanoTime();
    while (!isSteady(rates) && System.nanoTime() - startNanos < limit.toNanos()) {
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
