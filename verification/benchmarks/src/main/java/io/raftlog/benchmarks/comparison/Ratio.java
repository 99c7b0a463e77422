package io.raftlog.benchmarks.comparison;

import java.util.Arrays;

/**
 * raftlog's figure divided by a rival's figure in the same round, summarized over all rounds.
 *
 * <p>The interval is the sign test's 95% confidence interval for the median, which assumes no
 * particular distribution. Fewer than six rounds cannot give that confidence, so their interval
 * runs from zero to infinity.
 *
 * @param median the median of the rounds' ratios
 * @param low the lower end of the interval, inclusive
 * @param high the upper end of the interval, inclusive
 * @param won the number of rounds in which raftlog's figure was better
 * @param rounds the number of rounds
 */
public record Ratio(double median, double low, double high, int won, int rounds) {
  /** The highest probability with which the true median may lie beyond one end of the interval. */
  private static final double TAIL = 0.025;

  /** Summarizes the ratios of at least one round. */
  static Ratio of(Figure figure, double... ratios) {
    double[] sorted = Arrays.stream(ratios).sorted().toArray();
    int rounds = sorted.length;
    int rank = rankOfEnds(rounds);
    return new Ratio(
        Series.medianOf(Arrays.stream(sorted)),
        rank == 0 ? 0 : sorted[rank - 1],
        rank == 0 ? Double.POSITIVE_INFINITY : sorted[rounds - rank],
        (int) Arrays.stream(sorted).filter(figure::favorsRaftlog).count(),
        rounds);
  }

  /** Returns the largest k for which fewer than k heads in so many coin tosses are improbable. */
  private static int rankOfEnds(int rounds) {
    // A logarithm, because the probability of no heads underflows for many rounds.
    double logProbability = rounds * Math.log(0.5);
    double cumulative = Math.exp(logProbability);
    int heads = 0;
    while (cumulative <= TAIL) {
      heads++;
      logProbability += Math.log((rounds - heads + 1.0) / heads);
      cumulative += Math.exp(logProbability);
    }
    return heads;
  }

  /** Whether the interval excludes 1. */
  public boolean isClear() {
    return low > 1 || high < 1;
  }
}
