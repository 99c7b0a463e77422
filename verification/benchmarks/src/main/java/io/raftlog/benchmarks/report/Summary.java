package io.raftlog.benchmarks.report;

import io.raftlog.benchmarks.comparison.Entrant;
import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.comparison.Series;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The main figures of the comparison, for its page and for the project's README. */
public final class Summary {
  /** One line of the summary, which shows the row's first figure. */
  private record Line(Row row, Entrant rival) {}

  /** The embedded rival comes first, then the servers that sync as raftlog does, then the rest. */
  private static final List<Line> LINES =
      List.of(
          new Line(Row.BULK, Entrant.JGROUPS),
          new Line(Row.BULK, Entrant.KAFKA_FSYNC),
          new Line(Row.SINGLE, Entrant.KAFKA_FSYNC),
          new Line(Row.DECIDE, Entrant.POSTGRESQL),
          new Line(Row.BULK, Entrant.KAFKA),
          new Line(Row.LIVE, Entrant.KAFKA),
          new Line(Row.PIPELINE, Entrant.KAFKA),
          new Line(Row.BACKLOG_1, Entrant.KAFKA),
          new Line(Row.BACKLOG_8, Entrant.KAFKA));

  private static final String LEGEND =
      "raftlog always syncs a record to disk (fsync) before acknowledging it. Higher is better for"
          + " records/s, and lower is better for ms. Each figure is the median of several rounds,"
          + " and the ratio is the median of raftlog ÷ other in the same round.";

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

  /** Returns the table, with its legend and the conditions of the measurement. */
  List<String> lines() {
    ComparisonTable table = new ComparisonTable();
    for (Line line : LINES) {
      for (Series series : results.currentSeries()) {
        if (series.row() == line.row()) {
          table.maybeAdd(series, line.rival(), line.row().figures().get(0));
        }
      }
    }
    List<String> lines = new ArrayList<>(List.of(LEGEND, ""));
    lines.addAll(table.paragraph());
    lines.add(conditions());
    return lines;
  }

  private String conditions() {
    return ("Measured at commit %s, with all replicas and the load on one machine (%s). The rounds"
            + " share their processes and that host, so results on other machines vary more than"
            + " the intervals suggest. Events have 100 B. The other records are 1.2 kB of text,"
            + " which raftlog and Kafka compress, and jgroups-raft does not.")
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
