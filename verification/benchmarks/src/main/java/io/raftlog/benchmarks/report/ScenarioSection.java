package io.raftlog.benchmarks.report;

import io.raftlog.benchmarks.scenario.Observation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Writes the report sections for workloads whose results are {@link Observation}s. */
final class ScenarioSection {
  /** Titles by the workload's label, in the order of the report. */
  private static final Map<String, String> TITLES = titles();

  private final List<Observation> observations;

  ScenarioSection(List<Observation> observations) {
    this.observations = observations;
  }

  private static Map<String, String> titles() {
    Map<String, String> titles = new LinkedHashMap<>();
    titles.put("costs", "What groups and idle logs cost");
    titles.put("recovery", "Recovering a log of single-record entries");
    titles.put("erasure", "Erasing a small log beside two ledgers");
    titles.put("events", "Conditional appends");
    titles.put("tls", "TLS, cold and warm");
    return titles;
  }

  /** Returns the section for the footprint workload; empty if that workload did not run. */
  List<String> footprint() {
    return section("## One replica as a process", "footprint");
  }

  /** Returns the lines about the workloads that only raftlog runs; none if it ran none. */
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    TITLES.forEach(
        (label, title) -> {
          List<String> section = section("### " + title, label);
          if (!section.isEmpty()) {
            lines.addAll(lines.isEmpty() ? List.of("## raftlog alone", "") : List.of(""));
            lines.addAll(section);
          }
        });
    return lines;
  }

  /**
   * Returns the section for one workload. Each row goes into the first table that already has
   * columns for at least half of its figures, or else starts a new table.
   */
  private List<String> section(String title, String workload) {
    Map<String, List<Observation>> rows = new LinkedHashMap<>();
    observations.stream()
        .filter(o -> o.workload().equals(workload))
        .forEach(o -> rows.computeIfAbsent(o.what(), unused -> new ArrayList<>()).add(o));
    if (rows.isEmpty()) {
      return List.of();
    }
    List<List<Observation>> tables = new ArrayList<>();
    for (List<Observation> row : rows.values()) {
      tables.stream()
          .filter(table -> fits(row, table))
          .findFirst()
          .ifPresentOrElse(table -> table.addAll(row), () -> tables.add(new ArrayList<>(row)));
    }
    List<String> lines = new ArrayList<>(List.of(title, ""));
    for (int i = 0; i < tables.size(); i++) {
      if (i > 0) {
        lines.add("");
      }
      lines.addAll(table(tables.get(i)));
    }
    return lines;
  }

  private static boolean fits(List<Observation> row, List<Observation> table) {
    return 2 * names(row).stream().filter(names(table)::contains).count() >= names(row).size();
  }

  private static Set<String> names(List<Observation> of) {
    Set<String> names = new LinkedHashSet<>();
    of.forEach(o -> names.addAll(o.figures().keySet()));
    return names;
  }

  private static List<String> table(List<Observation> of) {
    Set<String> names = names(of);
    List<String> titles = new ArrayList<>(List.of(""));
    titles.addAll(names);
    Table table = new Table(titles.toArray(String[]::new));
    for (String what : of.stream().map(Observation::what).distinct().toList()) {
      List<String> row = new ArrayList<>(List.of(what));
      for (String name : names) {
        List<Double> rounds =
            of.stream()
                .filter(o -> o.what().equals(what))
                .map(o -> o.figures().get(name))
                .filter(Objects::nonNull)
                .toList();
        row.add(Spread.text(Spread.of(rounds), Figures::number));
      }
      table.row(row);
    }
    return table.lines();
  }
}
