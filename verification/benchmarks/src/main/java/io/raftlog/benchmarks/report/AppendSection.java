package io.raftlog.benchmarks.report;

import io.raftlog.benchmarks.load.Measurement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Writes the sections of the workload {@code append}. Used once, by one thread. */
final class AppendSection {
  private final List<Measurement> measurements;
  private final List<Cell> cells;
  private final Path folder;
  private final List<String> lines = new ArrayList<>();

  AppendSection(List<Measurement> measurements, Path folder) {
    this.measurements = measurements;
    this.cells = Cell.of(measurements);
    this.folder = folder;
  }

  /** Draws the bars, and returns the lines of the sections; none if there were no runs. */
  List<String> write() throws IOException {
    if (cells.isEmpty()) {
      return List.of();
    }
    ahead();
    appends(cells);
    method();
    return lines;
  }

  private void ahead() {
    List<Cell> compared =
        cells.stream()
            .filter(cell -> cell.contenders().contains(Cell.OURS))
            .filter(cell -> !cell.contenders().stream().allMatch(Cell::isOurs))
            .toList();
    if (compared.isEmpty()) {
      return;
    }
    lines.addAll(Method.heading("## Where a peer is ahead", "ahead"));
    int before = lines.size();
    for (Cell cell : compared) {
      for (Figure figure : cell.figures()) {
        String peers =
            cell.contenders().stream()
                .filter(who -> !Cell.isOurs(who) && cell.lead(who, figure) > 1)
                .map(who -> ahead(cell, who, figure))
                .collect(Collectors.joining("; "));
        if (!peers.isEmpty()) {
          lines.add("- **" + cell.title() + "**, " + figure.title() + ": " + peers);
        }
      }
    }
    if (lines.size() == before) {
      lines.add("No peer is ahead in any cell.");
    }
    lines.add("");
  }

  private static String ahead(Cell cell, String who, Figure figure) {
    List<Double> rounds = Cell.leads(cell.of(who), cell.of(Cell.OURS), figure);
    long won = rounds.stream().filter(lead -> lead > 1).count();
    return String.format(Locale.ROOT, "%s %.2f × as fast", name(cell, who), cell.lead(who, figure))
        + (won == rounds.size() ? "" : ", ahead in " + won + " of " + rounds.size() + " rounds");
  }

  private static String name(Cell cell, String who) {
    return cell.syncs(who) ? who : who + " (no sync)";
  }

  private void appends(List<Cell> shown) throws IOException {
    lines.addAll(Method.heading("## Appends", "append"));
    List<String> contenders = measurements.stream().map(Measurement::contender).distinct().toList();
    List<String> titles = new ArrayList<>(List.of(""));
    for (String who : contenders) {
      cells.stream()
          .filter(cell -> cell.contenders().contains(who))
          .findFirst()
          .ifPresent(cell -> titles.add(name(cell, who)));
    }
    Table table = new Table(titles.toArray(String[]::new));
    for (Cell cell : shown) {
      for (Figure figure : cell.figures()) {
        List<String> row = new ArrayList<>(List.of(cell.title() + ", " + figure.title()));
        contenders.forEach(who -> row.add(entry(cell, who, figure)));
        table.row(row);
      }
    }
    lines.addAll(table.lines());
    draw("latency", panels(shown, Figure.P50, "lower"));
    draw("throughput", panels(shown, Figure.RATE, "higher"));
  }

  private static String entry(Cell cell, String who, Figure figure) {
    if (!cell.contenders().contains(who)) {
      return Figures.NONE;
    }
    String median = Figures.number(cell.spread(who, figure).median());
    if (who.equals(Cell.OURS) || !cell.contenders().contains(Cell.OURS)) {
      return median;
    }
    double lead = cell.lead(who, figure);
    String entry = median + " (" + Figures.number(lead) + ")";
    return lead > 1 ? "**" + entry + "**" : entry;
  }

  /** A panel for each cell that has the figure, with the fastest contender first. */
  private static List<Bars.Panel> panels(List<Cell> shown, Figure figure, String better) {
    Comparator<Bars.Bar> fastestFirst =
        Comparator.comparingDouble(bar -> -figure.lead(bar.spread().median(), 1));
    return shown.stream()
        .filter(cell -> cell.figures().contains(figure))
        .map(
            cell ->
                new Bars.Panel(
                    cell.title() + ": " + figure.title() + " (" + better + " is better)",
                    cell.contenders().stream()
                        .map(
                            who ->
                                new Bars.Bar(
                                    name(cell, who), cell.syncs(who), cell.spread(who, figure)))
                        .sorted(fastestFirst)
                        .toList()))
        .toList();
  }

  private void draw(String name, List<Bars.Panel> panels) throws IOException {
    if (!panels.isEmpty()) {
      String file = "workloads-" + name + ".png";
      Bars.draw(folder.resolve(file), panels);
      lines.addAll(List.of("", "![" + name + ", as bars](" + file + ")"));
    }
  }

  private void method() {
    lines.add("");
    lines.addAll(Method.heading("## Method", "method"));
    lines.add(
        "Failed appends: %s. Records that a replica lacked, had twice or had changed: %s."
            .formatted(byContender(Measurement::failed), byContender(Measurement::unsound)));
  }

  /**
   * Formats the total of {@code count} for each contender, omitting contenders whose total is zero.
   */
  private String byContender(ToLongFunction<Measurement> count) {
    Map<String, Long> sums = new TreeMap<>();
    ofRuns().forEach(run -> sums.merge(run.contender(), count.applyAsLong(run), Long::sum));
    sums.values().removeIf(sum -> sum == 0);
    return sums.isEmpty()
        ? "none"
        : sums.entrySet().stream()
            .map(sum -> String.format(Locale.ROOT, "%,d of %s", sum.getValue(), sum.getKey()))
            .collect(Collectors.joining(", "));
  }

  /**
   * Returns one measurement per cluster. Every measurement of a cluster carries the same totals, so
   * summing them all would overcount.
   */
  private List<Measurement> ofRuns() {
    return List.copyOf(
        measurements.stream()
            .collect(
                Collectors.toMap(
                    m -> m.contender() + "/" + m.round() + "/" + m.appendedInAll(),
                    m -> m,
                    (first, same) -> first))
            .values());
  }
}
