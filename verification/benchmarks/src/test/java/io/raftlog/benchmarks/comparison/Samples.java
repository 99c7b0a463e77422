package io.raftlog.benchmarks.comparison;

import java.util.List;
import java.util.Map;

/** Builds results of the comparison for tests. */
public final class Samples {
  private Samples() {}

  /** Returns a warm turn that used one core. */
  public static Turn rate(double perSecond) {
    double seconds = Row.MIN_DRAINED_RECORDS / perSecond;
    return new Turn(Row.MIN_DRAINED_RECORDS, seconds, seconds, 0, 0.5, 0, 0);
  }

  /** Returns a warm turn in which all records had the same latency. */
  public static Turn latency(double millis, double idleShare) {
    return new Turn(1_000, 1, 1, 0, idleShare, millis, millis);
  }

  public static Map<Entrant, Turn> round(Turn raftlog, Turn kafka) {
    return Map.of(Entrant.RAFTLOG, raftlog, Entrant.KAFKA, kafka);
  }

  /** Returns two runs of one round each, in which only raftlog's turn differs. */
  public static Series series(Row row, Turn first, Turn second, Turn kafka) {
    return new Series(
        row, List.of(List.of(round(first, kafka)), List.of(round(second, kafka))), null);
  }
}
