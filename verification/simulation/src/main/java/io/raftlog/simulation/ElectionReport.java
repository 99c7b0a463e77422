package io.raftlog.simulation;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalDouble;
import java.util.stream.Collectors;

/**
 * Repeats the election measurements of the Raft thesis in the simulator, and prints a table. Five
 * servers lose their leader at a random time within a heartbeat interval. Their logs differ in
 * length, so two of the other four cannot be elected.
 */
final class ElectionReport {
  /** Trials for each range of timeouts, as in the thesis. */
  private static final int TRIALS = 1_000;

  /**
   * A range of election timeouts, and the times without a leader that the thesis measured with it,
   * all in milliseconds.
   */
  record Published(long min, long max, int p50, int p99, int longest) {
    String range() {
      return min + "–" + max + " ms";
    }
  }

  /** How long a broadcast takes, and whether followers notice lost connections. */
  enum SetUp {
    /** One broadcast takes as long as in the thesis. */
    SLOW_BROADCAST(15, false),
    /** A whole election, which is two broadcasts here, takes as long as in the thesis. */
    SAME_ELECTION(7.5, false),
    /**
     * Like {@link #SAME_ELECTION}, and half of the followers notice that the connection to the
     * leader broke.
     */
    NOTICED(7.5, true);

    private final double broadcastMillis;
    private final boolean lossIsNoticed;

    SetUp(double broadcastMillis, boolean lossIsNoticed) {
      this.broadcastMillis = broadcastMillis;
      this.lossIsNoticed = lossIsNoticed;
    }
  }

  static final List<Published> PUBLISHED =
      List.of(
          new Published(12, 24, 30, 87, 152),
          new Published(150, 200, 146, 352, 512),
          new Published(150, 300, 171, 415, 603),
          new Published(150, 155, 287, 1242, 2143));

  /** The measured times without a leader, in ascending order. */
  static final class Sample {
    private final double[] millis;

    private Sample(double[] millis) {
      this.millis = millis;
    }

    static Sample of(Published timeouts, SetUp setUp, int trials) {
      double[] millis = new double[trials];
      int done = 0;
      for (long seed = 1; done < trials; seed++) {
        OptionalDouble one =
            new ElectionTrial(
                    timeouts.min(),
                    timeouts.max(),
                    setUp.broadcastMillis,
                    setUp.lossIsNoticed,
                    seed)
                .millisWithoutLeader();
        if (one.isPresent()) {
          millis[done++] = one.getAsDouble();
        }
      }
      Arrays.sort(millis);
      return new Sample(millis);
    }

    double percentile(double percent) {
      return millis[(int) Math.ceil(percent / 100 * millis.length) - 1];
    }

    double longest() {
      return millis[millis.length - 1];
    }

    @Override
    public String toString() {
      return rounded(percentile(50), percentile(99), longest());
    }
  }

  private ElectionReport() {}

  /** Prints the milliseconds without a leader, for each range of timeouts and each set-up. */
  static void print() {
    System.out.println("Milliseconds without a leader: p50 / p99 / longest");
    for (Published timeouts : PUBLISHED) {
      System.out.printf("Election timeouts of %s%n", timeouts.range());
      System.out.printf(
          "  %-15s %s%n", "THESIS", rounded(timeouts.p50(), timeouts.p99(), timeouts.longest()));
      for (SetUp setUp : SetUp.values()) {
        System.out.printf("  %-15s %s%n", setUp, Sample.of(timeouts, setUp, TRIALS));
      }
    }
  }

  /** Formats times with two significant digits. */
  private static String rounded(double... millis) {
    return Arrays.stream(millis)
        .mapToObj(one -> BigDecimal.valueOf(one).round(new MathContext(2)).toPlainString())
        .collect(Collectors.joining(" / "));
  }
}
