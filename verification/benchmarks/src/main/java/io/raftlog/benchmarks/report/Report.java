package io.raftlog.benchmarks.report;

import io.raftlog.benchmarks.contender.Contender.Description;
import io.raftlog.benchmarks.limits.Limit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.DoubleFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Writes the report of a run: {@code benchmarks.md} with tables, and PNG files with bars. It shows
 * the main figures; the file of results has all.
 */
public final class Report {
  private static final String FILE = "benchmarks.md";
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
   * @return the file with the tables
   * @throws IOException if a file cannot be written
   */
  public Path write(Path folder) throws IOException {
    Files.createDirectories(folder);
    ScenarioSection scenarios = new ScenarioSection(results.observations());
    lines.addAll(Method.heading("# Benchmarks", "page"));
    lines.add("[The benchmarks](../../verification/benchmarks/README.md) write this page.");
    section(new AppendSection(results).write(folder));
    section(new FailoverSection(results.failovers()).lines());
    section(scenarios.footprint());
    section(scenarios.lines());
    machine();
    limits();
    contenders();
    failures();
    Path file = folder.resolve(FILE);
    Files.write(file, lines, StandardCharsets.UTF_8);
    return file;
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
            "`--seconds` is the length of each measurement, and `--warmup` is 40 s unless it is given.",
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
      // One small write shows the least latency, and several large ones the most throughput.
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

  private void failures() {
    if (results.failures().isEmpty()) {
      return;
    }
    title("## Runs without a result");
    Table table = new Table("workload", "contender", "round", "", "what was seen");
    for (Results.Failure failure : results.failures()) {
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
