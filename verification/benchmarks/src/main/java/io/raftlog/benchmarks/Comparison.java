package io.raftlog.benchmarks;

import com.google.gson.Gson;
import io.raftlog.benchmarks.ContenderMain.Request;
import io.raftlog.benchmarks.comparison.Entrant;
import io.raftlog.benchmarks.comparison.Figure;
import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.comparison.Section;
import io.raftlog.benchmarks.comparison.Series;
import io.raftlog.benchmarks.comparison.Turn;
import io.raftlog.benchmarks.comparison.Turns;
import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.contender.Directories;
import io.raftlog.benchmarks.report.Results;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Runs the workload {@code comparison}. Each contender has one JVM for all sections, so that it
 * warms up only once. Used once, by one thread.
 */
final class Comparison implements Turns.Contenders {
  /** Saves results, and writes the report. */
  interface Store {
    void save(List<String> lines) throws IOException;
  }

  private final Options options;
  private final ChildJvm jvm;
  private final Path logs;
  private final Consumer<String> say;
  private final Path data;
  private final Map<ContenderKind, ContenderProcess> running = new EnumMap<>(ContenderKind.class);

  /**
   * Prepares the comparison.
   *
   * @param logs the folder for the contenders' output
   * @param say prints progress
   */
  Comparison(Options options, ChildJvm jvm, Path logs, Consumer<String> say) {
    this.options = options;
    this.jvm = jvm;
    this.logs = logs;
    this.say = say;
    this.data = options.data().resolve(Workload.COMPARISON.label());
  }

  /** Measures the sections, and saves each as soon as it has ended. */
  void run(Store store) throws IOException, InterruptedException {
    Directories.delete(data);
    try {
      startContenders();
      for (ContenderProcess contender : running.values()) {
        store.save(List.of(Results.line(new Results.Version(contender.ask("" + Request.VERSION)))));
      }
      Turns turns = new Turns(this, options.rounds(), options.warmUp());
      for (Section section : options.sections()) {
        List<Series> measured = turns.measure(section.rows());
        store.save(measured.stream().map(Results::line).toList());
        say.accept("saved the section " + section.label());
        measured.forEach(this::sayResult);
        closeLoads();
      }
    } finally {
      for (ContenderProcess contender : running.values()) {
        contender.stop();
      }
      Directories.delete(data);
    }
  }

  private void startContenders() throws IOException {
    List<ContenderKind> kinds =
        options.sections().stream()
            .flatMap(section -> section.rows().stream())
            .flatMap(row -> row.entrants().stream())
            .map(Entrant::kind)
            .distinct()
            .toList();
    for (ContenderKind kind : kinds) {
      Path directory = Files.createDirectories(data.resolve(kind.label()));
      List<String> arguments = new ArrayList<>(List.of(kind.label(), directory.toString()));
      if (options.text() != null) {
        arguments.add(options.text().toString());
      }
      Path log = logs.resolve(kind.label() + ".log");
      running.put(kind, new ContenderProcess(jvm.startContender(kind, arguments, log), log));
    }
  }

  /** Opens the loads concurrently, because filling a log does not use all cores. */
  @Override
  public void open(Row row, List<Entrant> entrants) throws IOException {
    say.accept("preparing " + row.label());
    for (Entrant entrant : entrants) {
      process(entrant).send(request(Request.OPEN, row, entrant));
    }
    // Receive every response even after a failure, or it would be taken for a later one.
    List<IOException> failures = new ArrayList<>();
    for (Entrant entrant : entrants) {
      try {
        process(entrant).receive();
      } catch (IOException e) {
        failures.add(e);
      }
    }
    if (!failures.isEmpty()) {
      throw failures.get(0);
    }
  }

  @Override
  public Turn take(Row row, Entrant entrant, int perSecond)
      throws IOException, InterruptedException {
    // Otherwise the kernel would write one contender's dirty pages during another's turn.
    new ProcessBuilder("sync", "--file-system", data.toString()).inheritIO().start().waitFor();
    String request = request(Request.TURN, row, entrant) + " " + perSecond;
    Turn turn = new Gson().fromJson(process(entrant).ask(request), Turn.class);
    Figure figure = row.figures().get(row.figures().size() - 1);
    say.accept(
        String.format(
            Locale.ROOT,
            "  %s, %s: %,.2f %s, %.1f CPU us, JIT %.2f cores, %.0f%% idle",
            row.label() + (perSecond == 0 ? "" : " at " + perSecond + "/s"),
            entrant.title(),
            figure.of(turn),
            figure.unit(),
            Figure.CPU.of(turn),
            turn.compilerCores(),
            100 * turn.idleShare()));
    return turn;
  }

  private String request(Request request, Row row, Entrant entrant) {
    long records = Math.max(1, (long) row.records() * options.scalePercent() / 100);
    return "%s %s %s %s".formatted(request, row, entrant, records);
  }

  private ContenderProcess process(Entrant entrant) {
    return Objects.requireNonNull(running.get(entrant.kind()));
  }

  private void sayResult(Series series) {
    if (series.failure() != null) {
      say.accept("  %s: %s".formatted(series.row().label(), series.failure()));
    }
  }

  private void closeLoads() {
    for (ContenderProcess contender : running.values()) {
      try {
        contender.ask("" + Request.CLOSE);
      } catch (IOException e) {
        say.accept("cannot close the loads: " + e.getMessage());
      }
    }
  }
}
