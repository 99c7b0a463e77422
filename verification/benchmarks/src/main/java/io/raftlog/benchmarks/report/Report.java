package io.raftlog.benchmarks.report;

import io.raftlog.benchmarks.contender.Contender.Description;
import io.raftlog.benchmarks.limits.Limit;
import io.raftlog.benchmarks.pipeline.Pipeline;
import io.raftlog.benchmarks.scenario.Observation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.DoubleFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Writes the report of a run: {@code benchmarks.md} with bar charts for the appends of all
 * contenders, {@code pipeline.md} for the pipeline workload, and {@code workloads.md} for the other
 * workloads. A page without results is not written. The pages show the main figures; the results
 * file contains all of them.
 */
public final class Report {
  /** The workloads of {@code benchmarks.md}. */
  private static final Set<String> APPENDS = Set.of("peers", "append");

  private static final int SMALL_BYTES = 1_024;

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
    List<Results.Failure> ofAppends = failures(true);
    List<Results.Failure> ofOthers = new ArrayList<>(failures(false));
    List<Results.Failure> ofPipeline =
        ofOthers.stream().filter(failure -> failure.workload().equals(Pipeline.LABEL)).toList();
    ofOthers.removeAll(ofPipeline);
    List<Observation> pipeline =
        results.observations().stream().filter(o -> o.workload().equals(Pipeline.LABEL)).toList();
    ScenarioSection scenarios = new ScenarioSection(results.observations());
    // The workloads with one process for each replica share the pipeline's page, if there is one.
    boolean hasPipeline = !pipeline.isEmpty() || !ofPipeline.isEmpty();
    List<List<String>> processes =
        List.of(new FailoverSection(results.failovers()).lines(), scenarios.footprint());
    boolean hasOthers =
        !scenarios.lines().isEmpty()
            || !ofOthers.isEmpty()
            || (!hasPipeline && !processes.stream().allMatch(List::isEmpty));
    List<Path> pages = new ArrayList<>();
    if (!results.measurements().isEmpty() || !ofAppends.isEmpty()) {
      begin("# Benchmarks", "benchmarks");
      section(new AppendSection(results.measurements(), folder).write());
      machine();
      if (!hasOthers) {
        limits();
      }
      contenders();
      pages.add(end(folder.resolve("benchmarks.md"), ofAppends));
    }
    if (hasOthers) {
      begin("# Workloads", "workloads");
      if (!hasPipeline) {
        processes.forEach(this::section);
      }
      section(scenarios.lines());
      machine();
      limits();
      pages.add(end(folder.resolve("workloads.md"), ofOthers));
    }
    if (hasPipeline) {
      begin("# From producer to consumer", Pipeline.LABEL);
      section(new PipelineSection(pipeline).lines());
      processes.forEach(this::section);
      machine();
      pages.add(end(folder.resolve("pipeline.md"), ofPipeline));
    }
    return pages;
  }

  private List<Results.Failure> failures(boolean ofAppends) {
    return results.failures().stream()
        .filter(failure -> APPENDS.contains(failure.workload()) == ofAppends)
        .toList();
  }

  private void begin(String title, String key) {
    lines.clear();
    lines.addAll(Method.heading(title, "page"));
    lines.addAll(Method.text(key));
    lines.add("[The benchmarks](../../verification/benchmarks/README.md) generate this page.");
  }

  private Path end(Path file, List<Results.Failure> failures) throws IOException {
    listFailures(failures);
    return Files.write(file, lines, StandardCharsets.UTF_8);
  }

  private void machine() {
    Machine machine = results.machine();
    if (machine == null) {
      return;
    }
    title("## Machine and commands");
    lines.add(
        "%s, %d cores, %s GB, %s, %s; %s; %s, load average before it %s."
            .formatted(
                machine.processor(),
                machine.cores(),
                Figures.number(machine.memoryGigabytes()),
                machine.system(),
                machine.fileSystem(),
                machine.jvm(),
                machine.date(),
                Figures.number(machine.loadAverage())));
    section(
        List.of(
            "Unless they are given, `--rounds` is 3, `--seconds` of each measurement is 10, and `--warmup` is 12 s for the"
                + " comparison with peers and 40 s for other `--workloads`.",
            ""));
    machine
        .runs()
        .forEach(
            run ->
                lines.add(
                    "    mvn -q -Pbench" + (run.isEmpty() ? "" : " -Dbench.args=\"" + run + "\"")));
  }

  private void contenders() {
    if (results.measurements().isEmpty()) {
      return;
    }
    Map<String, Description> descriptions = new LinkedHashMap<>();
    results.measurements().forEach(m -> descriptions.put(m.contender(), m.description()));
    title("## Contenders");
    Table table = new Table("", "version", "settings");
    descriptions.forEach(
        (label, description) ->
            table.row(
                List.of(
                    label.equals(description.name()) ? label : label + ": " + description.name(),
                    description.version(),
                    new TreeMap<>(description.settings())
                        .entrySet().stream()
                            .map(setting -> setting.getKey() + ": " + setting.getValue())
                            .collect(Collectors.joining("; ")))));
    lines.addAll(table.lines());
  }

  private void limits() {
    if (results.limits().isEmpty()) {
      return;
    }
    section(Method.heading("## Limits of the machine", "limits"));
    Table table = new Table("", "batch", "writers", "MB/s", "p50 ms");
    int largest = results.limits().stream().mapToInt(Limit::batchBytes).max().orElseThrow();
    Map<String, List<Limit>> groups = new LinkedHashMap<>();
    for (Limit limit : results.limits()) {
      String key = limit.name() + "/" + limit.writers() + "/" + limit.batchBytes();
      // Show only the extremes: one writer with small batches has the lowest latency, and several
      // writers with large batches have the highest throughput.
      if (limit.writers() == 1
          ? limit.batchBytes() <= SMALL_BYTES
          : limit.batchBytes() == largest) {
        groups.computeIfAbsent(key, unused -> new ArrayList<>()).add(limit);
      }
    }
    for (List<Limit> rounds : groups.values()) {
      Limit first = rounds.get(0);
      table.row(
          List.of(
              first.name().name().toLowerCase(Locale.ROOT).replace('_', ' '),
              Figures.bytes(first.batchBytes()),
              String.valueOf(first.writers()),
              of(rounds, Limit::megabytesPerSecond, Figures::number),
              of(rounds, Limit::p50Micros, Figures::millis)));
    }
    lines.addAll(table.lines());
  }

  private static String of(
      List<Limit> rounds, Function<Limit, Double> figure, DoubleFunction<String> format) {
    return Spread.text(Spread.of(rounds.stream().map(figure).toList()), format);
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
