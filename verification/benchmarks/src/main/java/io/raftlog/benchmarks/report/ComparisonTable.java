package io.raftlog.benchmarks.report;

import io.raftlog.benchmarks.comparison.Entrant;
import io.raftlog.benchmarks.comparison.Figure;
import io.raftlog.benchmarks.comparison.Ratio;
import io.raftlog.benchmarks.comparison.Series;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A table in which each line compares raftlog with one rival. Used by one thread. */
final class ComparisonTable {
  private final Table table =
      new Table(
          "Load",
          "Compared with",
          "raftlog",
          "Other",
          "Ratio (95% interval)",
          "Rounds won",
          "Result for raftlog");
  private boolean isEmpty = true;

  /** Adds a line, unless the series has no figure that may be published. */
  void maybeAdd(Series series, Entrant rival, Figure figure) {
    if (series.reasonToOmit(rival, figure).isPresent()) {
      return;
    }
    Ratio ratio = series.ratio(rival, figure);
    table.row(
        List.of(
            series.title() + ", " + figure.unit(),
            rival.title(),
            Figures.number(series.median(Entrant.RAFTLOG, figure)),
            Figures.number(series.median(rival, figure)),
            text(ratio),
            ratio.won() + " of " + ratio.rounds(),
            result(ratio, figure)));
    isEmpty = false;
  }

  private static String text(Ratio ratio) {
    return Double.isFinite(ratio.high())
        ? String.format(Locale.ROOT, "%.2f (%.2f–%.2f)", ratio.median(), ratio.low(), ratio.high())
        : String.format(Locale.ROOT, "%.2f (too few rounds)", ratio.median());
  }

  private static String result(Ratio ratio, Figure figure) {
    if (!ratio.isClear()) {
      return "no clear difference";
    }
    boolean isBetter = figure.favorsRaftlog(ratio.median());
    if (figure == Figure.CPU) {
      return isBetter ? "less CPU" : "more CPU";
    }
    return isBetter ? "faster" : "slower";
  }

  /** Returns the table followed by an empty line, or nothing if no line was added. */
  List<String> paragraph() {
    return isEmpty ? List.of() : Stream.concat(table.lines().stream(), Stream.of("")).toList();
  }
}
