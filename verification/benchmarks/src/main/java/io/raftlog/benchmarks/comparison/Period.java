package io.raftlog.benchmarks.comparison;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A few seconds of one load.
 *
 * @param seconds the duration
 * @param cpuSeconds the CPU time of all JVMs that took part
 * @param compilerSeconds the part of {@code cpuSeconds} that their JIT compilers used
 * @param figures the results by name; {@link Row} has the names
 */
public record Period(
    double seconds, double cpuSeconds, double compilerSeconds, Map<String, Double> figures) {
  private static final double WARM_SHARE = 0.1;

  /** Sorts the figures, so that the results file has a fixed order. */
  public Period {
    figures = new TreeMap<>(figures);
  }

  /** Returns the JIT compilers' share of the CPU time in the given periods, from 0 to 1. */
  public static double compilerShare(List<Period> periods) {
    return periods.stream().mapToDouble(Period::compilerSeconds).sum()
        / periods.stream().mapToDouble(Period::cpuSeconds).sum();
  }

  /** Whether the JIT compilers used under a tenth of the CPU time in the given periods. */
  public static boolean areWarm(List<Period> periods) {
    return compilerShare(periods) < WARM_SHARE;
  }

  /** Returns the total duration of the given periods, in seconds. */
  public static double totalSeconds(List<Period> periods) {
    return periods.stream().mapToDouble(Period::seconds).sum();
  }
}
