package io.raftlog.benchmarks.report;

import java.util.List;
import java.util.Optional;
import java.util.function.DoubleFunction;

/**
 * The median, the minimum and the maximum of one figure over several rounds.
 *
 * @param median the middle value, or the mean of the two middle values
 * @param min the lowest value
 * @param max the highest value
 */
record Spread(double median, double min, double max) {
  /** Computes the spread of values in any order. Returns empty if there are none. */
  static Optional<Spread> of(List<Double> values) {
    if (values.isEmpty()) {
      return Optional.empty();
    }
    List<Double> sorted = values.stream().sorted().toList();
    int middle = sorted.size() / 2;
    double median =
        sorted.size() % 2 == 1
            ? sorted.get(middle)
            : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
    return Optional.of(new Spread(median, sorted.get(0), sorted.get(sorted.size() - 1)));
  }

  /** Formats a spread that may not have been measured. */
  static String text(Optional<Spread> spread, DoubleFunction<String> format) {
    return spread.map(s -> s.text(format)).orElse(Figures.NONE);
  }

  /**
   * Formats the spread as {@code median (min–max)}, or only the median if minimum and maximum look
   * the same.
   */
  String text(DoubleFunction<String> format) {
    String middle = format.apply(median);
    String lowest = format.apply(min);
    String highest = format.apply(max);
    return lowest.equals(highest) ? middle : middle + " (" + lowest + "–" + highest + ")";
  }
}
