package io.raftlog.jepsen.report;

import io.raftlog.jepsen.checker.Anomaly;
import io.raftlog.jepsen.checker.Availability.Window;
import io.raftlog.jepsen.checker.Verdict;
import io.raftlog.jepsen.history.Event;
import io.raftlog.jepsen.history.Operation;
import io.raftlog.jepsen.history.RecordedRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Writes verdict.md and the plots into a run's folder, and prints a summary. */
public final class Report {
  private final Path folder;
  private final RecordedRun run;
  private final Verdict verdict;
  private final StringBuilder text = new StringBuilder();

  /**
   * Creates a report.
   *
   * @param folder the folder of the run
   * @param run the recorded run
   * @param verdict the verdict on the run
   */
  public Report(Path folder, RecordedRun run, Verdict verdict) {
    this.folder = folder;
    this.run = run;
    this.verdict = verdict;
  }

  /** Writes the files, and prints the summary. */
  public void write() throws IOException {
    line(verdict.isValid() ? "# Valid" : "# Not valid");
    line("");
    anomalies();
    operations();
    availability();
    faults();
    line("");
    line("![Latency](latency.png)");
    line("");
    line("![Throughput](throughput.png)");
    Files.writeString(folder.resolve("verdict.md"), text);
    Plots plots = new Plots(run, verdict.availability());
    plots.latency(folder.resolve("latency.png"));
    plots.throughput(folder.resolve("throughput.png"));
    System.out.print(summary());
  }

  private String summary() {
    StringBuilder summary = new StringBuilder();
    verdict
        .findings()
        .counts()
        .forEach(
            (anomaly, count) -> {
              summary.append(anomaly.label()).append(": ").append(count).append('\n');
              summary.append("  ").append(verdict.findings().examples(anomaly).get(0)).append('\n');
            });
    verdict
        .brokenRules()
        .forEach(rule -> summary.append("rule broken: ").append(rule).append('\n'));
    if (run.hasRetention()) {
      summary.append(trimming()).append('\n');
    }
    Stream.of(changes(), createdLogs(), machine(), clients())
        .flatMap(Optional::stream)
        .forEach(line -> summary.append(line).append('\n'));
    summary.append(
        String.format(
            Locale.ROOT,
            "%s: %,d records, %,d appends, %,d reads, longest time without an acknowledged append"
                + " while a majority could talk %.1f s; see %s%n",
            verdict.isValid() ? "VALID" : "NOT VALID",
            run.log().size(),
            count(Event.APPEND),
            count(Event.READ),
            verdict.availability().longestGapMicros() / 1e6,
            folder.resolve("verdict.md")));
    return summary.toString();
  }

  private Optional<String> changes() {
    Map<String, Integer> counts = new TreeMap<>();
    for (Event event : run.nemesis()) {
      if (event.f().equals(Event.CHANGED)) {
        counts.merge(event.text("value").split(" ", 2)[0], 1, Integer::sum);
      }
    }
    return counts.isEmpty() ? Optional.empty() : Optional.of("Changes of members: " + counts + ".");
  }

  private Optional<String> createdLogs() {
    List<String> created = succeeded(Event.CREATE);
    long names = created.stream().map(log -> log.split("#", 2)[0]).distinct().count();
    return created.isEmpty()
        ? Optional.empty()
        : Optional.of(
            String.format(
                Locale.ROOT,
                "Logs created: %,d, of these %,d with the name of a deleted one. Deleted: %,d. Their records: %,d.",
                created.size(),
                created.size() - names,
                succeeded(Event.DELETE).size(),
                run.createdLogs().values().stream().mapToLong(log -> log.log().size()).sum()));
  }

  private Optional<String> machine() {
    int commands = succeeded(Event.SUBMIT).size();
    long answers = run.operations(Event.SUBMIT).stream().filter(Operation::ok).count();
    return commands == 0
        ? Optional.empty()
        : Optional.of(
            String.format(
                Locale.ROOT,
                "Commands of the state machine: %,d. Repeated answers: %,d. Snapshots loaded: %,d.",
                commands,
                answers - commands,
                run.total(Event.LOADS)));
  }

  private Optional<String> clients() {
    Map<String, Integer> counts = new TreeMap<>();
    for (Operation operation : run.operations()) {
      Event completed = operation.completed();
      if (completed != null && operation.invoked().text("session").startsWith(Event.CLIENT)) {
        counts.merge(
            operation.f() + " " + completed.type().name().toLowerCase(Locale.ROOT),
            1,
            Integer::sum);
      }
    }
    return counts.isEmpty()
        ? Optional.empty()
        : Optional.of("Calls through clients: " + counts + ".");
  }

  /** The different arguments with which an operation has succeeded. */
  private List<String> succeeded(String f) {
    return run.operations(f).stream()
        .filter(Operation::ok)
        .map(Operation::argument)
        .distinct()
        .toList();
  }

  private String trimming() {
    return String.format(
        Locale.ROOT,
        "The log was trimmed before offset %,d. Snapshots installed: %,d.",
        run.startOffset(),
        run.total(Event.SNAPSHOTS));
  }

  private long count(String f) {
    return run.operations(f).size();
  }

  private void anomalies() {
    if (verdict.isValid()) {
      line("No anomalies, and no rule of the simulator is broken.");
      return;
    }
    for (Map.Entry<Anomaly, Integer> one : verdict.findings().counts().entrySet()) {
      line("## " + one.getKey().label() + ": " + one.getValue());
      line("");
      verdict.findings().examples(one.getKey()).forEach(example -> line("    " + example));
      line("");
    }
    verdict.brokenRules().forEach(rule -> line("- rule of the simulator: " + rule));
  }

  private void operations() {
    line("");
    line("## Operations");
    line("");
    line("| operation | outcome | how many |");
    line("| --- | --- | ---: |");
    Map<String, Integer> counts = new TreeMap<>();
    for (Operation operation : run.operations()) {
      counts.merge("| " + operation.f() + " | " + outcome(operation), 1, Integer::sum);
    }
    for (RecordedRun log : run.createdLogs().values()) {
      for (Operation operation : log.operations()) {
        counts.merge(
            "| created logs: " + operation.f() + " | " + outcome(operation), 1, Integer::sum);
      }
    }
    counts.forEach((what, count) -> line(what + " | " + number(count) + " |"));
    line("");
    line("Records in the log: " + number(run.log().size()) + ".");
    if (run.hasRetention()) {
      line(trimming());
    }
    Stream.of(changes(), createdLogs(), machine(), clients())
        .flatMap(Optional::stream)
        .forEach(this::line);
  }

  private static String outcome(Operation operation) {
    Event completed = operation.completed();
    if (completed == null) {
      return "none";
    }
    return switch (completed.type()) {
      case OK -> "ok " + completed.text("outcome").toLowerCase(Locale.ROOT);
      case FAIL -> "refused: " + operation.error();
      case INFO, INVOKE -> "unknown: " + operation.error();
    };
  }

  private void availability() {
    line("");
    line("## Availability");
    line("");
    line(
        String.format(
            Locale.ROOT,
            "A majority could talk for %.0f s. In %.1f %% of these seconds an append was"
                + " acknowledged; the longest time without was %.1f s.",
            verdict.availability().requiredMicros() / 1e6,
            100 * verdict.availability().share(),
            verdict.availability().longestGapMicros() / 1e6));
  }

  private void faults() {
    line("");
    line("## Faults");
    line("");
    line(
        "*Majority*: how much of the time the members of some majority could all talk to each other.");
    line("*Gap*: the longest time without an acknowledged append within that.");
    line("");
    line("| from s | to s | fault | majority | acknowledged | gap s | what |");
    line("| ---: | ---: | --- | ---: | ---: | ---: | --- |");
    List<Window> windows = new ArrayList<>(verdict.availability().windows());
    windows.sort(java.util.Comparator.comparingLong(Window::fromMicros));
    for (Window window : windows) {
      line(
          String.format(
              Locale.ROOT,
              "| %.1f | %.1f | %s | %.0f %% | %s | %.1f | %s |",
              window.fromMicros() / 1e6,
              window.toMicros() / 1e6,
              window.fault(),
              100 * window.majority(),
              number(window.acknowledged()),
              window.longestGapMicros() / 1e6,
              window.value()));
    }
  }

  private static String number(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  private void line(String line) {
    text.append(line).append('\n');
  }
}
