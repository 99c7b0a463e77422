package io.raftlog.benchmarks.comparison;

import java.util.Collections;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

  /** Returns a round in which all rivals had the same turn. */
  public static Map<Entrant, Turn> round(Turn raftlog, Turn rival) {
    return Stream.of(Entrant.values())
        .collect(Collectors.toMap(one -> one, one -> one == Entrant.RAFTLOG ? raftlog : rival));
  }

  /** Returns six rounds, of which half have raftlog's first turn, and half its second. */
  public static Series series(Row row, Turn first, Turn second, Turn rival) {
    return new Series(
        row,
        0,
        Stream.of(first, second).map(own -> Collections.nCopies(3, round(own, rival))).toList(),
        null);
  }
}
