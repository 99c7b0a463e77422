package io.raftlog.benchmarks.report;

import io.raftlog.benchmarks.load.Client;
import io.raftlog.benchmarks.load.Flags;
import io.raftlog.benchmarks.load.Load;
import io.raftlog.benchmarks.load.Measurement;
import io.raftlog.benchmarks.scenario.Observation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the beginning of the report: who is faster when, by how much, and at what cost. */
final class SummarySection {
  private static final int KIB = 1_024;
  private static final String NONE = "–";

  private final List<Cell> cells;
  private final List<Observation> observations;
  private final List<String> lines = new ArrayList<>();

  SummarySection(List<Cell> cells, List<Observation> observations) {
    this.cells = cells;
    this.observations = observations;
  }

  List<String> lines() {
    lines.add(
        "raftlog beside other replicated logs, with three replicas on one machine. [Speed](performance.md) explains the figures.");
    headline();
    exceptions();
    clients();
    List<Observation> footprints =
        observations.stream().filter(o -> o.workload().equals("footprint")).toList();
    if (!footprints.isEmpty()) {
      lines.addAll(List.of("", "## What one replica costs as a process", ""));
      lines.addAll(ScenarioSection.table(footprints));
    }
    return lines;
  }

  private void headline() {
    Cell many = cell(Client.NATURAL, 1_024);
    Cell single = cell(Client.NATURAL, 1);
    Cell threads = cell(new Client(Load.THREADS, Flags.DEFAULT), 64);
    if (many.measurements().isEmpty()) {
      return;
    }
    lines.addAll(
        List.of(
            "",
            "## Who is faster",
            "",
            "Appends of 1 KiB in a JVM without flags, with one permit of a semaphore each. Figures are medians; ratios compare within a round.",
            ""));
    Table table =
        new Table(
            "",
            "syncs",
            "rounds",
            "1,024 in flight, appends/s",
            "raftlog ÷ it",
            "CPU µs each",
            "64 waiting threads, appends/s",
            "one at a time, p50 ms",
            "p99 ms");
    for (String who : many.contenders()) {
      table.row(
          List.of(
              who,
              many.of(who).get(0).description().durable() ? "yes" : "**no**",
              String.valueOf(many.of(who).size()),
              median(many.spread(who, Measurement::appendsPerSecond)),
              median(many.ratioOfOursTo(who)),
              median(many.spread(who, Measurement::cpuMicrosPerAppend)),
              median(threads.spread(who, Measurement::appendsPerSecond)),
              median(single.spread(who, m -> m.p50Micros() / 1e3)),
              median(single.spread(who, m -> m.p99Micros() / 1e3))));
    }
    lines.addAll(table.lines());
  }

  private void exceptions() {
    List<String> faster = new ArrayList<>();
    for (Cell cell : cells) {
      String others =
          cell.contenders().stream()
              .flatMap(
                  who ->
                      cell
                          .ratioOfOursTo(who)
                          .filter(ratio -> ratio.median() < 1)
                          .map(ratio -> who + " " + Figures.number(1 / ratio.median()) + " ×")
                          .stream())
              .collect(Collectors.joining(", "));
      if (!others.isEmpty()) {
        faster.add("- " + cell.title() + ": " + others);
      }
    }
    if (!faster.isEmpty()) {
      lines.addAll(
          List.of("", "All cells in which another contender took more appends than raftlog:", ""));
      lines.addAll(faster);
    }
  }

  private void clients() {
    List<String> tuned = cell(new Client(Load.PERMIT, Flags.TUNED), 1_024).contenders();
    if (tuned.isEmpty()) {
      return;
    }
    lines.addAll(List.of("", "## Loads and flags", ""));
    Table table =
        new Table(
            Stream.concat(Stream.of("appends/s of 1 KiB"), tuned.stream()).toArray(String[]::new));
    for (Load load : Load.values()) {
      for (Flags flags : Flags.values()) {
        Client client = new Client(load, flags);
        Cell cell = cell(client, load == Load.THREADS ? 64 : 1_024);
        List<String> row =
            new ArrayList<>(List.of(cell.inFlight() + " in flight, " + client.title()));
        tuned.forEach(who -> row.add(median(cell.spread(who, Measurement::appendsPerSecond))));
        table.row(row);
      }
    }
    lines.addAll(table.lines());
  }

  private Cell cell(Client client, int inFlight) {
    return cells.stream()
        .filter(
            c -> c.payloadBytes() == KIB && c.inFlight() == inFlight && c.client().equals(client))
        .findFirst()
        .orElseGet(() -> new Cell(KIB, inFlight, List.of()));
  }

  private static String median(Optional<Spread> spread) {
    return spread.map(s -> Figures.number(s.median())).orElse(NONE);
  }
}
