package io.raftlog.benchmarks.report;

import io.raftlog.benchmarks.comparison.Entrant;
import io.raftlog.benchmarks.comparison.Figure;
import io.raftlog.benchmarks.comparison.Section;
import io.raftlog.benchmarks.comparison.Series;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Writes one section of the comparison: its speeds, its CPU times, and what it omits. Used once.
 */
final class ComparisonSection {
  private final ComparisonTable speeds = new ComparisonTable();
  private final ComparisonTable cpuTimes = new ComparisonTable();
  private final Set<String> omissions = new LinkedHashSet<>();

  private ComparisonSection() {}

  /** Returns the lines of a section; none if it was not measured. */
  static List<String> lines(Section section, List<Series> all) {
    List<Series> own = all.stream().filter(one -> one.row().section() == section).toList();
    if (own.isEmpty()) {
      return List.of();
    }
    ComparisonSection writer = new ComparisonSection();
    own.forEach(writer::add);
    List<String> lines = new ArrayList<>(List.of("## " + section.title(), ""));
    lines.addAll(writer.speeds.paragraph());
    lines.addAll(writer.cpuTimes.paragraph());
    writer.omissions.forEach(omission -> lines.addAll(List.of(omission, "")));
    String anchor = section.title().toLowerCase(Locale.ROOT).replace(' ', '-');
    lines.add("[Method and limits](method.md#%s)".formatted(anchor));
    return lines;
  }

  private void add(Series series) {
    if (series.failure() != null) {
      omissions.add("“%s” failed: %s".formatted(series.title(), series.failure()));
      return;
    }
    for (Entrant rival : series.row().rivals()) {
      series.row().figures().forEach(figure -> add(speeds, series, rival, figure));
      add(cpuTimes, series, rival, Figure.CPU);
    }
  }

  private void add(ComparisonTable table, Series series, Entrant rival, Figure figure) {
    table.maybeAdd(series, rival, figure);
    String what =
        switch (figure) {
          case RATE -> "rate";
          case MEDIAN, P99 -> "latency";
          case CPU -> "CPU time";
        };
    series
        .reasonToOmit(rival, figure)
        .map(why -> "The %s of “%s” is omitted, because %s.".formatted(what, series.title(), why))
        .ifPresent(omissions::add);
  }
}
