package io.raftlog.benchmarks.report;

import io.raftlog.benchmarks.comparison.Section;
import io.raftlog.benchmarks.comparison.Series;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Writes the report of a run. {@code benchmarks.md} is the published page, with the workload {@code
 * comparison}. {@code workloads.md} has the other workloads, whose warm-up is not checked. A page
 * without results is not written.
 */
public final class Report {
  private static final String BENCHMARKS =
      """
      # Benchmarks

      [The benchmarks](../../verification/benchmarks/README.md) generate this page. \
      [Method](method.md) describes each load, and [Performance](performance.md) explains the \
      bottlenecks.
      All replicas and the load share [one machine](#machine-and-commands) and one disk, so use \
      the figures for comparison, not for capacity planning.

      The systems [take turns](method.md#turns) with the same input, and a round has one turn of \
      each system. The result is *no clear difference* if [the ratio's \
      interval](method.md#ratios-and-intervals) includes 1.
      The summary selects some loads, and explains the columns. The sections after it compare the \
      speed and the CPU time of each load. CPU time covers all of a system's processes, and lower \
      is better.\
      """;

  private static final String WORKLOADS =
      """
      # Workloads

      Each figure is the median of its rounds, followed in some places by their range. The warm-up \
      has a fixed length, so compare figures only within one run.
      `docs/evidence/performance.md` describes the loads.\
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
    List<Path> pages = new ArrayList<>();
    if (!series.isEmpty()) {
      begin(BENCHMARKS);
      title("## Summary");
      lines.addAll(new Summary(results).lines());
      for (Section section : Section.values()) {
        section(ComparisonSection.lines(section, series));
      }
      runs();
      section(List.of(versions()));
      pages.add(end(folder.resolve("benchmarks.md"), List.of()));
    }
    ScenarioSection scenarios = new ScenarioSection(results.observations());
    List<List<String>> others =
        List.of(
            scenarios.footprint(),
            new FailoverSection(results.failovers()).lines(),
            scenarios.lines());
    if (!others.stream().allMatch(List::isEmpty) || !results.failures().isEmpty()) {
      begin(WORKLOADS);
      others.forEach(this::section);
      runs();
      pages.add(end(folder.resolve("workloads.md"), results.failures()));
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

  private String versions() {
    return results.versions().stream()
        .map(Results.Version::name)
        .distinct()
        .collect(Collectors.joining(", ", "Versions: ", "."));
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

  private void title(String title) {
    lines.add("");
    lines.add(title);
    lines.add("");
  }
}
