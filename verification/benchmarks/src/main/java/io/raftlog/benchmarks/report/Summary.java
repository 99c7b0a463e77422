package io.raftlog.benchmarks.report;

import io.raftlog.benchmarks.comparison.Entrant;
import io.raftlog.benchmarks.comparison.Figure;
import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.comparison.Series;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The main figures of the comparison with Kafka, for its page and for the project's README. */
public final class Summary {
  private static final Set<Row> MAIN_ROWS =
      Set.of(Row.BULK, Row.SINGLE, Row.LIVE, Row.PIPELINE, Row.PIPELINE_PACED, Row.BACKLOG_8);

  /** In the README, the summary follows this heading, and precedes the link to the full page. */
  private static final String README_HEADING = "## How fast\n\n";

  private static final String README_LINK = "\n\n[Benchmarks](";

  private final Results results;

  public Summary(Results results) {
    this.results = results;
  }

  /** Replaces the summary in the project's README. */
  public void copyTo(Path readme) throws IOException {
    String text = Files.readString(readme);
    int heading = text.indexOf(README_HEADING);
    int link = text.indexOf(README_LINK, heading);
    if (heading < 0 || link < 0) {
      throw new IOException(readme + " needs a section \"How fast\" that links to the benchmarks");
    }
    Files.writeString(
        readme,
        text.substring(0, heading)
            + README_HEADING
            + String.join("\n", lines())
            + text.substring(link));
  }

  /** Returns the main rows whose ratio is resolved, and every load in which Kafka leads. */
  List<String> lines() {
    Table table = new Table("", "raftlog", "Kafka", "raftlog ÷ Kafka");
    List<String> leads = new ArrayList<>();
    for (Series series : results.currentSeries()) {
      if (series.failure() != null || !series.row().rivals().contains(Entrant.KAFKA)) {
        continue;
      }
      for (Figure figure : series.row().figures()) {
        String title = ComparisonSection.title(series, figure);
        if (MAIN_ROWS.contains(series.row())
            && series.ratioDoubt(Entrant.KAFKA, figure).isEmpty()) {
          table.row(
              List.of(
                  title,
                  Figures.number(series.median(Entrant.RAFTLOG, figure)),
                  Figures.number(series.median(Entrant.KAFKA, figure)),
                  Figures.number(series.ratio(Entrant.KAFKA, figure))));
        }
        if (series.isLedBy(Entrant.KAFKA, figure)) {
          leads.add("- " + (figure == Figure.RATE ? series.row().title() : title));
        }
      }
    }
    List<String> lines = new ArrayList<>(table.lines());
    lines.addAll(List.of("", conditions()));
    if (!leads.isEmpty()) {
      lines.addAll(List.of("", "Kafka is faster in these loads, by more than 10%:", ""));
      lines.addAll(leads);
    }
    return lines;
  }

  private String conditions() {
    return ("Measured at commit %s, with three replicas and the load on one machine (%s), and"
            + " records of 1.2 kB. raftlog syncs each record to disk before acknowledging it;"
            + " Kafka does not.")
        .formatted(
            results.runs().stream()
                .map(Run::commit)
                .distinct()
                .collect(Collectors.joining(" and ")),
            results.runs().stream()
                .map(run -> run.machine().processor() + ", " + run.machine().cores() + " cores")
                .distinct()
                .collect(Collectors.joining("; ")));
  }
}
