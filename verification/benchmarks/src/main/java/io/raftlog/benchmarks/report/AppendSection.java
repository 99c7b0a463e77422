package io.raftlog.benchmarks.report;

import io.raftlog.benchmarks.limits.Limit;
import io.raftlog.benchmarks.load.Client;
import io.raftlog.benchmarks.load.Measurement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Writes the sections about appends: all contenders under two loads, and raftlog under each. */
final class AppendSection {
  private static final int KIB = 1_024;
  private static final String THROUGHPUT = "benchmarks-throughput.png";
  private static final String LATENCY = "benchmarks-latency.png";

  private final List<Measurement> measurements;
  private final List<Cell> cells;
  private final Bounds bounds;
  private final List<String> lines = new ArrayList<>();

  AppendSection(Results results) {
    this.measurements = results.measurements();
    this.cells = Cell.of(measurements);
    this.bounds = new Bounds(results.limits());
  }

  /** Draws the bars, and returns the lines of the sections; none if there were no runs. */
  List<String> write(Path folder) throws IOException {
    if (cells.isEmpty()) {
      return List.of();
    }
    lines.addAll(Method.heading("## Appends", "append"));
    lines.add(
        "Failed appends: %d. Records that a replica lacked, had twice or had changed: %d."
            .formatted(
                measurements.stream().mapToLong(Measurement::failed).sum(),
                measurements.stream().mapToLong(Measurement::unsound).sum()));
    contenders(folder);
    loads();
    return lines;
  }

  private void contenders(Path folder) throws IOException {
    Cell many = cell(1_024);
    Cell single = cell(1);
    if (many.measurements().isEmpty()) {
      return;
    }
    lines.add("");
    lines.addAll(Method.heading("### Who is faster", "contenders"));
    Bars.draw(
        folder.resolve(THROUGHPUT),
        "Appends of 1 KiB per second, 1,024 in flight (higher is better)",
        many,
        Measurement::appendsPerSecond);
    lines.addAll(List.of("![appends per second](" + THROUGHPUT + ")", ""));
    if (!single.measurements().isEmpty()) {
      Bars.draw(
          folder.resolve(LATENCY),
          "Milliseconds for one append of 1 KiB at a time, p50 (lower is better)",
          single,
          m -> m.p50Micros() / 1e3);
      lines.addAll(List.of("![milliseconds for one append](" + LATENCY + ")", ""));
    }
    Table table =
        new Table(
            "",
            "syncs",
            "rounds",
            "1,024 in flight: appends/s",
            "raftlog ÷ it",
            "CPU µs each",
            "one at a time: p50 ms",
            "p99 ms");
    for (String who : many.contenders()) {
      table.row(
          List.of(
              who,
              many.syncs(who) ? "yes" : "**no**",
              String.valueOf(many.of(who).size()),
              median(many.spread(who, Measurement::appendsPerSecond)),
              median(many.ratioOfOursTo(who)),
              median(many.spread(who, Measurement::cpuMicrosPerAppend)),
              median(single.spread(who, m -> m.p50Micros() / 1e3)),
              median(single.spread(who, m -> m.p99Micros() / 1e3))));
    }
    lines.addAll(table.lines());
  }

  private void loads() {
    List<Cell> ours = cells.stream().filter(c -> c.contenders().contains(Cell.OURS)).toList();
    if (ours.isEmpty()) {
      return;
    }
    lines.add("");
    lines.addAll(Method.heading("### raftlog under each load", "loads"));
    Table table =
        new Table(
            "", "appends/s", "p50 ms", "p99 ms", "% of the disk", "fastest other", "raftlog ÷ it");
    for (Cell cell : ours) {
      Optional<Spread> appends = cell.spread(Cell.OURS, Measurement::appendsPerSecond);
      Optional<Double> disk = bounds.appendsPerSecond(Limit.Name.PREALLOCATED_FILE, cell);
      Optional<String> other = fastestOther(cell);
      table.row(
          List.of(
              cell.title(),
              Spread.text(appends, Figures::number),
              Spread.text(cell.spread(Cell.OURS, Measurement::p50Micros), Figures::millis),
              Spread.text(cell.spread(Cell.OURS, Measurement::p99Micros), Figures::millis),
              disk.flatMap(limit -> appends.map(a -> Figures.number(100 * a.median() / limit)))
                  .orElse(Figures.NONE),
              other.map(who -> cell.syncs(who) ? who : who + ", no sync").orElse(Figures.NONE),
              Spread.text(other.flatMap(cell::ratioOfOursTo), Figures::number)));
    }
    lines.addAll(table.lines());
  }

  private static Optional<String> fastestOther(Cell cell) {
    return cell.contenders().stream()
        .filter(who -> !Cell.isOurs(who))
        .max(
            Comparator.comparingDouble(
                who -> cell.spread(who, Measurement::appendsPerSecond).orElseThrow().median()));
  }

  /** The cell of 1 KiB without tuning; it has no measurements if it was not run. */
  private Cell cell(int inFlight) {
    return cells.stream()
        .filter(c -> c.payloadBytes() == KIB && c.inFlight() == inFlight)
        .filter(c -> c.client().equals(Client.NATURAL))
        .findFirst()
        .orElseGet(() -> new Cell(KIB, inFlight, List.of()));
  }

  private static String median(Optional<Spread> spread) {
    return spread.map(s -> Figures.number(s.median())).orElse(Figures.NONE);
  }
}
