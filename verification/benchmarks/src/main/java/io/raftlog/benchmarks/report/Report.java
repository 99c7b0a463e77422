package io.raftlog.benchmarks.report;

import io.raftlog.benchmarks.comparison.Series;
import io.raftlog.benchmarks.contender.Contender.Description;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the report of a run. {@code benchmarks.md} is the published page, with the workload {@code
 * comparison} and any results of {@code footprint} and {@code failover}. {@code workloads.md} has
 * the other workloads, whose warm-up is not checked. A page without results is not written.
 */
public final class Report {
  /** The workloads that share the page of the comparison, if there is one. */
  private static final Set<String> OF_PROCESSES = Set.of("footprint", "failover");

  private static final String BENCHMARKS =
      """
      # Benchmarks

      [The benchmarks](../../verification/benchmarks/README.md) generate this page. \
      [Method](method.md) describes each load, and [Performance](performance.md) explains the \
      bottlenecks.
      All replicas and the load share [one machine](#machine-and-commands) and one disk, so use \
      the figures for comparison, not for capacity planning.

      Each figure is the median of three periods after a [warm-up](method.md#periods-and-warm-up), \
      followed by their range. The best median is bold only if its range overlaps no other.
      raftlog always syncs a record to disk before acknowledging it; Kafka without fsync does not.\
      """;

  private static final String WORKLOADS =
      """
      # Workloads

      Each figure is the median of its rounds, followed in some places by their range. The warm-up \
      has a fixed length, so compare figures only within one run.
      `docs/evidence/performance.md` and `docs/evidence/method.md` describe the loads.\
      """;

  private final Results results;
  private final List<String> lines = new ArrayList<>();

  /**
   * Prepares a report.
   *
   * @param results the results of the run
   */
  public Report(Results results) {
    this.results = results;
  }

  /**
   * Writes the report.
   *
   * @param folder the folder for the files, which is created if it does not exist
   * @return the pages that were written
   * @throws IOException if a file cannot be written
   */
  public List<Path> write(Path folder) throws IOException {
    Files.createDirectories(folder);
    List<Series> series = results.currentSeries();
    ScenarioSection scenarios = new ScenarioSection(results.observations());
    List<String> footprint = scenarios.footprint();
    List<String> failover = new FailoverSection(results.failovers()).lines();
    List<List<String>> others = new ArrayList<>();
    List<Results.Failure> failures = new ArrayList<>(results.failures());
    List<Path> pages = new ArrayList<>();
    if (series.isEmpty()) {
      others.addAll(List.of(footprint, failover));
    } else {
      List<Results.Failure> ofProcesses =
          failures.stream().filter(failure -> OF_PROCESSES.contains(failure.workload())).toList();
      failures.removeAll(ofProcesses);
      begin(BENCHMARKS);
      section(new ComparisonSection(series, folder).write());
      sectionWithMethod(footprint, "Footprint");
      sectionWithMethod(failover, "Failover");
      runs();
      contenders(series.stream().map(one -> new Entrant(one.contender(), one.description())));
      pages.add(end(folder.resolve("benchmarks.md"), ofProcesses));
    }
    others.add(scenarios.lines());
    if (!others.stream().allMatch(List::isEmpty) || !failures.isEmpty()) {
      begin(WORKLOADS);
      others.forEach(this::section);
      runs();
      pages.add(end(folder.resolve("workloads.md"), failures));
    }
    return pages;
  }

  private void begin(String introduction) {
    lines.clear();
    lines.add(introduction);
  }

  private Path end(Path file, List<Results.Failure> failures) throws IOException {
    listFailures(failures);
    return Files.write(file, lines, StandardCharsets.UTF_8);
  }

  private void runs() {
    if (results.runs().isEmpty()) {
      return;
    }
    title("## Machine and commands");
    results.runs().stream().map(run -> run.machine().text()).distinct().forEach(lines::add);
    section(Run.table(results.runs()));
  }

  /** A contender's label, and its settings if the report lists them. */
  private record Entrant(String label, @Nullable Description description) {}

  private void contenders(Stream<Entrant> entrants) {
    List<List<String>> rows = new ArrayList<>();
    for (Entrant entrant : entrants.distinct().toList()) {
      Description description = entrant.description();
      if (description != null) {
        rows.add(
            List.of(
                "`" + entrant.label() + "`",
                description.name() + " " + description.version(),
                new TreeMap<>(description.settings())
                    .entrySet().stream()
                        .map(setting -> setting.getKey() + ": " + setting.getValue())
                        .collect(Collectors.joining("; "))));
      }
    }
    if (!rows.isEmpty()) {
      title("## Contenders");
      Table table = new Table("", "version", "settings");
      rows.forEach(table::row);
      lines.addAll(table.lines());
    }
  }

  private void listFailures(List<Results.Failure> failures) {
    if (failures.isEmpty()) {
      return;
    }
    title("## Runs without a result");
    Table table = new Table("workload", "contender", "round", "", "what was seen");
    for (Results.Failure failure : failures) {
      table.row(
          List.of(
              failure.workload(),
              failure.contender(),
              String.valueOf(failure.round()),
              failure.cell(),
              failure.cause().lines().findFirst().orElse("")));
    }
    lines.addAll(table.lines());
  }

  private void section(List<String> section) {
    if (!section.isEmpty()) {
      lines.add("");
      lines.addAll(section);
    }
  }

  private void sectionWithMethod(List<String> section, String methodHeading) {
    if (!section.isEmpty()) {
      section(section);
      lines.addAll(Method.link(methodHeading));
    }
  }

  private void title(String title) {
    lines.add("");
    lines.add(title);
    lines.add("");
  }
}
