package io.raftlog.benchmarks.scenario;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Compares the throughput of the first minute with that of the last one. Call {@link #note} about
 * once a second. Used by one thread.
 */
final class Rates {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final List<Moment> moments = new ArrayList<>();

  private record Moment(long nanos, long acknowledged) {
    double perSecondUntil(Moment later) {
      return FigureMap.perSecond(later.acknowledged - acknowledged, later.nanos - nanos);
    }
  }

  /**
   * Returns the length of the two compared periods: a minute, or half of the run if that is
   * shorter.
   */
  static Duration part(Duration whole) {
    Duration half = whole.dividedBy(2);
    return half.compareTo(MINUTE) < 0 ? half : MINUTE;
  }

  /** Formats the length of the compared periods, to follow "first" or "last" in a report. */
  static String partName(Duration whole) {
    Duration part = part(whole);
    return part.equals(MINUTE) ? "minute" : part.toSeconds() + " s";
  }

  /**
   * Records a sample of the number of appends acknowledged so far. Must also be called at the start
   * and at the end of the run.
   */
  void note(long nanos, long acknowledged) {
    moments.add(new Moment(nanos, acknowledged));
  }

  /** The time from the first sample to the last. */
  Duration elapsed() {
    return Duration.ofNanos(last().nanos - first().nanos);
  }

  /**
   * The acknowledged appends per second in the first period, up to the first sample at or after its
   * end.
   */
  double firstPerSecond() {
    long until = first().nanos + part(elapsed()).toNanos();
    Moment end = moments.stream().filter(m -> m.nanos >= until).findFirst().orElseThrow();
    return first().perSecondUntil(end);
  }

  /**
   * The acknowledged appends per second in the last period, from the last sample at or before its
   * start.
   */
  double lastPerSecond() {
    long from = last().nanos - part(elapsed()).toNanos();
    Moment start =
        moments.stream().filter(m -> m.nanos <= from).reduce((one, next) -> next).orElseThrow();
    return start.perSecondUntil(last());
  }

  private Moment first() {
    return moments.get(0);
  }

  private Moment last() {
    return moments.get(moments.size() - 1);
  }
}
