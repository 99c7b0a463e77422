package io.raftlog.examples.deploy.alerts;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** One scrape per minute, made by stretching the few seconds between two real scrapes. */
final class Recording {
  private static final double DAY_SECONDS = 86_400;

  private final List<Map<Series, Double>> minutes = new ArrayList<>();

  /** Appends a period in which the cluster moves evenly from the first scrape to the last. */
  void stretch(Scrape first, Scrape last, int length) {
    for (int minute = 1; minute <= length; minute++) {
      double fraction = (double) minute / length;
      Map<Series, Double> samples = new HashMap<>();
      last.samples()
          .forEach(
              (series, to) ->
                  samples.put(
                      series,
                      between(series, first.samples().getOrDefault(series, to), to, fraction)));
      minutes.add(samples);
    }
  }

  /**
   * Interpolates counters and offsets. An age that has grown follows the recording's clock, and an
   * age that has shrunk counts down from one day. Other gauges have their last value throughout.
   */
  private double between(Series series, double from, double to, double fraction) {
    if (series.isAge() && to < from) {
      return DAY_SECONDS + (to - DAY_SECONDS) * fraction;
    }
    if (series.isAge() && from > 0 && to > from) {
      return minutes.get(lastMinute()).getOrDefault(series, 0.0) + 60;
    }
    return series.isProgress() ? from + (to - from) * fraction : to;
  }

  int lastMinute() {
    return minutes.size() - 1;
  }

  /** Returns each series' values in promtool's notation. */
  Map<Series, String> values() {
    return minutes.stream()
        .flatMap(samples -> samples.keySet().stream())
        .distinct()
        .collect(Collectors.toMap(series -> series, this::valuesOf));
  }

  private String valuesOf(Series series) {
    return minutes.stream()
        .map(samples -> Objects.toString(samples.get(series), "stale"))
        .collect(Collectors.joining(" "));
  }

  /** Returns a recording of the same length in which the first scrape never changes. */
  Recording withoutEvents() {
    Recording calm = new Recording();
    calm.minutes.addAll(Collections.nCopies(minutes.size(), minutes.get(0)));
    return calm;
  }
}
