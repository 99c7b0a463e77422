package io.raftlog.benchmarks.report;

import io.raftlog.benchmarks.comparison.Entrant;
import io.raftlog.benchmarks.comparison.Figure;
import io.raftlog.benchmarks.comparison.Section;
import io.raftlog.benchmarks.comparison.Series;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Writes one table of the comparison, and the reasons for its missing figures. Used once. */
final class ComparisonSection {
  private static final String NOT_RESOLVED = "not resolved";

  private final Table table =
      new Table(
          "load",
          "compared with",
          "raftlog",
          "other",
          "ratio",
          "CPU µs: raftlog",
          "CPU µs: other",
          "CPU ratio");
  private final Set<String> notes = new LinkedHashSet<>();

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
    lines.addAll(writer.table.lines());
    if (!writer.notes.isEmpty()) {
      lines.add("");
      lines.addAll(writer.notes);
    }
    String anchor = section.title().toLowerCase(Locale.ROOT).replace(' ', '-');
    lines.addAll(List.of("", "[Method and limits](method.md#%s)".formatted(anchor)));
    return lines;
  }

  /** Returns the name of a table's line. */
  static String title(Series series, Figure figure) {
    return series.row().title() + ", " + figure.unit();
  }

  private void add(Series series) {
    if (series.failure() != null) {
      notes.add("- %s: %s".formatted(series.row().title(), series.failure()));
      return;
    }
    for (Figure figure : series.row().figures()) {
      for (Entrant rival : series.row().rivals()) {
        List<String> cells = new ArrayList<>(List.of(title(series, figure), rival.title()));
        cells.addAll(cells(series, rival, figure));
        cells.addAll(cells(series, rival, Figure.CPU));
        table.row(cells);
      }
    }
  }

  private List<String> cells(Series series, Entrant rival, Figure figure) {
    Optional<String> doubt = series.ratioDoubt(rival, figure);
    doubt.ifPresent(
        reason ->
            notes.add(
                "- %s, compared with %s: %s."
                    .formatted(title(series, figure), rival.title(), reason)));
    return List.of(
        cell(series.median(Entrant.RAFTLOG, figure), series.doubt(Entrant.RAFTLOG, figure)),
        cell(series.median(rival, figure), series.doubt(rival, figure)),
        cell(series.ratio(rival, figure), doubt));
  }

  private static String cell(double value, Optional<String> doubt) {
    return doubt.isEmpty() ? Figures.number(value) : NOT_RESOLVED;
  }
}
