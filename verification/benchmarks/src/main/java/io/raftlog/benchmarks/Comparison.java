package io.raftlog.benchmarks;

import io.raftlog.benchmarks.comparison.Budget;
import io.raftlog.benchmarks.comparison.Meter;
import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.comparison.Series;
import io.raftlog.benchmarks.comparison.Session;
import io.raftlog.benchmarks.comparison.Setup;
import io.raftlog.benchmarks.contender.AccessLog;
import io.raftlog.benchmarks.contender.Directories;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.load.AppendRows;
import io.raftlog.benchmarks.load.Flags;
import io.raftlog.benchmarks.pipeline.Pipeline;
import io.raftlog.benchmarks.report.Results;
import io.raftlog.benchmarks.scenario.CostRows;
import io.raftlog.benchmarks.scenario.EventStoreRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs the workload {@code comparison} within {@code --budget}, one session after another. Each
 * session has its own worker JVM, so that a crash or a hang costs only that session's rows.
 *
 * @param options the command line
 * @param jvm starts the workers
 * @param folder the folder for the workers' output
 * @param results the results file
 * @param say prints progress
 */
record Comparison(Options options, ChildJvm jvm, Path folder, Path results, Consumer<String> say) {
  /** How long a worker may exceed its time before it is stopped. */
  private static final Duration GRACE = Duration.ofSeconds(150);

  /** Runs all sessions. */
  void run() throws IOException, InterruptedException {
    List<Session> sessions = options.sessions();
    Budget budget =
        new Budget(
            options.budget(), sessions.stream().mapToLong(Session::weight).sum(), System::nanoTime);
    for (int index = 0; index < sessions.size(); index++) {
      Session session = sessions.get(index);
      Duration time = budget.next(session.weight());
      say.accept("%s, for at most %d s".formatted(session.label(), time.toSeconds()));
      int before = Results.read(results).series().size();
      Optional<String> failure =
          time.isZero() ? Optional.of("--budget was used up") : runWorker(index, session, time);
      List<Series> all = Results.read(results).series();
      List<Series> saved = all.subList(before, all.size());
      for (Series series : saved) {
        say.accept(
            "  %s, %s: %s"
                .formatted(
                    series.contender(), series.row().label(), series.refusal().orElse("accepted")));
      }
      if (failure.isPresent()) {
        saveFailure(session, saved, failure.get());
      }
    }
  }

  private Optional<String> runWorker(int index, Session session, Duration time)
      throws IOException, InterruptedException {
    Path data = options.data().resolve(session.label());
    Directories.delete(data);
    Files.createDirectories(data);
    List<String> arguments =
        new ArrayList<>(
            List.of(
                WorkerMain.COMPARISON,
                results.toString(),
                data.toString(),
                "1",
                String.valueOf(index),
                String.valueOf(time.toSeconds())));
    arguments.addAll(options.workerArguments());
    boolean isTuned = session.setup() == Setup.CLIENTS || session.setup() == Setup.EVENTS;
    try {
      return jvm.run(
          Optional.of(session.kinds().get(0)),
          isTuned ? Flags.TUNED : Flags.DEFAULT,
          arguments,
          folder.resolve(session.label() + ".log"),
          time.plus(GRACE),
          text -> say.accept("  " + text));
    } finally {
      Directories.delete(data);
    }
  }

  /**
   * Saves the rows that a failed worker did not finish as failed. Append rows are valid only once
   * the replicas have been checked at the end of the session, so the finished ones fail too.
   */
  private void saveFailure(Session session, List<Series> saved, String cause) throws IOException {
    say.accept("failed: " + cause);
    List<String> lines = new ArrayList<>();
    for (String contender : session.contenders()) {
      for (Row row : session.rows()) {
        Optional<Series> finished = Results.latest(saved, row, contender);
        if (finished.isEmpty()) {
          lines.add(Results.line(new Series(row, contender, null, List.of(), cause)));
        } else if (row.setup() == Setup.APPENDS && finished.get().failure() == null) {
          lines.add(Results.line(finished.get().failed(cause)));
        }
      }
    }
    Results.append(results, lines);
  }

  /** Measures one session in this JVM, and saves each row as soon as it has ended. */
  static void measure(Options options, Session session, Duration time, Path data, Path results)
      throws Exception {
    Meter meter =
        new Meter(
            session,
            new Budget(time, session.weight(), System::nanoTime),
            options.duration(),
            options.warmUp(),
            data.toFile()::getUsableSpace,
            series -> Results.append(results, List.of(Results.line(series))));
    Payloads text = AccessLog.payloads(options.text());
    switch (session.setup()) {
      case APPENDS ->
          AppendRows.measure(
              session.kinds().get(0), text, new Payloads(options.payloadBytes()), data, meter);
      case EMBEDDED -> {
        Pipeline.measureEmbedded(text, options.backlog(), data, meter);
        CostRows.measure(CostRows.GROUPS, CostRows.LOGS, data, meter);
      }
      case CLIENTS -> Pipeline.measureClients(text, options.backlog(), data, meter);
      case EVENTS -> EventStoreRow.measure(options.records().get(0), data, meter);
    }
  }
}
