package io.raftlog.benchmarks.report;

import io.raftlog.benchmarks.failover.FailoverRun;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Writes the section about failovers: how long no append was acknowledged after the leader's
 * process was killed.
 */
final class FailoverSection {
  private static final double PERCENT = 100;

  /** The runs of all rounds, by the contender's name and whether it was tuned. */
  private final Map<String, List<FailoverRun>> runs = new LinkedHashMap<>();

  FailoverSection(List<FailoverRun> all) {
    for (FailoverRun run : all) {
      String name = run.contender() + (run.tuned() ? ", tuned" : "");
      runs.computeIfAbsent(name, unused -> new ArrayList<>()).add(run);
    }
  }

  /** Returns the lines of the section; none if there were no runs. */
  List<String> lines() {
    if (runs.isEmpty()) {
      return List.of();
    }
    List<String> lines = new ArrayList<>(List.of("## Leader's process killed", ""));
    Table table = new Table("", "kills", "p50 ms", "min ms", "max ms", "stuck", "lost", "settings");
    runs.forEach((name, ofName) -> table.row(row(name, ofName)));
    lines.addAll(table.lines());
    return lines;
  }

  private static List<String> row(String name, List<FailoverRun> ofName) {
    List<Double> millis = sorted(ofName);
    return List.of(
        name,
        String.valueOf(millis.size()),
        Figures.number(percentile(millis, 50)),
        Figures.number(millis.get(0)),
        Figures.number(millis.get(millis.size() - 1)),
        String.valueOf(ofName.stream().mapToInt(FailoverRun::stuck).sum()),
        String.valueOf(ofName.stream().mapToLong(FailoverRun::unsound).sum()),
        new TreeMap<>(ofName.get(0).timing())
            .entrySet().stream()
                .map(setting -> setting.getKey() + ": " + setting.getValue())
                .collect(Collectors.joining("; ")));
  }

  private static List<Double> sorted(List<FailoverRun> ofName) {
    return ofName.stream().flatMap(run -> run.millis().stream()).sorted().toList();
  }

  /** Returns a percentile of the sorted values, using the nearest-rank method. */
  static double percentile(List<Double> sorted, double percent) {
    int rank = (int) Math.ceil(percent / PERCENT * sorted.size());
    return sorted.get(Math.max(rank, 1) - 1);
  }
}
