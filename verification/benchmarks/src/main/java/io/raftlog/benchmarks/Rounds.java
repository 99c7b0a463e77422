package io.raftlog.benchmarks;

import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.contender.Directories;
import io.raftlog.benchmarks.failover.Failover;
import io.raftlog.benchmarks.failover.FailoverRun;
import io.raftlog.benchmarks.failover.ReplicaMain;
import io.raftlog.benchmarks.footprint.Footprint;
import io.raftlog.benchmarks.footprint.FootprintMain;
import io.raftlog.benchmarks.report.Results;
import io.raftlog.benchmarks.scenario.Observation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/**
 * Runs the workload {@code comparison} once, and then the other workloads round by round. Used by
 * one thread.
 */
final class Rounds {
  /** Time limit for everything except the load: starting, filling, closing and reading back. */
  private static final Duration OVERHEAD_LIMIT = Duration.ofMinutes(30);

  /** The largest number of warm-ups and measurements in one scenario. */
  private static final int MAX_MEASUREMENTS = 5;

  private final Options options;
  private final ChildJvm jvm;
  private final Path folder;
  private final Path results;
  private final long startNanos = System.nanoTime();

  Rounds(Options options, ChildJvm jvm, Path folder, Path results) {
    this.options = options;
    this.jvm = jvm;
    this.folder = folder;
    this.results = results;
  }

  void run(int firstRound) throws IOException, InterruptedException {
    if (options.workloads().contains(Workload.COMPARISON)) {
      new Comparison(options, jvm, folder, this::say)
          .run(
              lines -> {
                Results.append(results, lines);
                BenchMain.report(options, results);
              });
    }
    for (int round = firstRound; round < firstRound + options.rounds(); round++) {
      for (Workload workload : options.workloads()) {
        switch (workload) {
          case COMPARISON -> {}
          case FAILOVER -> runFailovers(round);
          case FOOTPRINT -> runFootprint(round);
          default -> runScenario(workload, round);
        }
      }
    }
  }

  private void runFootprint(int round) throws IOException, InterruptedException {
    say("round %d: footprint".formatted(round));
    String workload = Workload.FOOTPRINT.label();
    Path data = fresh(workload + "-" + round);
    Path log = folder.resolve(workload + "-" + round + ".log");
    try {
      Map<String, Double> figures =
          Footprint.measure(
              data,
              options.warmUp(),
              arguments -> jvm.start(ContenderKind.RAFTLOG, FootprintMain.class, arguments, log));
      Results.append(
          results, List.of(Results.line(new Observation(workload, round, "raftlog", figures))));
      say("  " + figures);
    } catch (IOException e) {
      fail(new Results.Failure(workload, "raftlog", round, "", e.toString()));
    } finally {
      Directories.delete(data);
    }
  }

  private void runFailovers(int round) throws IOException, InterruptedException {
    for (boolean tuned : List.of(false, true)) {
      for (ContenderKind kind : options.contenders()) {
        if (kind.replica().isPresent()) {
          runFailover(kind, round, tuned);
        }
      }
    }
  }

  private void runFailover(ContenderKind kind, int round, boolean tuned)
      throws IOException, InterruptedException {
    String cell = tuned ? "tuned" : "default settings";
    say("round %d: %s, leader killed, %s".formatted(round, kind.label(), cell));
    String name =
        String.join("-", "failover", kind.label(), tuned ? "tuned" : "default", "" + round);
    Path data = fresh(name);
    Path log = folder.resolve(name + ".log");
    Files.deleteIfExists(log);
    Failover.Launcher launcher = arguments -> jvm.start(kind, ReplicaMain.class, arguments, log);
    try {
      FailoverRun run = new Failover(kind, tuned, data, launcher).run(round, options.kills());
      Results.append(results, List.of(Results.line(run)));
      say("  ms until appends went on: %s; lost %d".formatted(run.millis(), run.unsound()));
    } catch (IOException | TimeoutException e) {
      fail(new Results.Failure(Workload.FAILOVER.label(), kind.label(), round, cell, e.toString()));
    } finally {
      Directories.delete(data);
    }
  }

  private void runScenario(Workload workload, int round) throws IOException, InterruptedException {
    say("round %d: %s".formatted(round, workload.label()));
    List<String> arguments =
        List.of(
            workload.label(),
            options.records().stream().map(String::valueOf).collect(Collectors.joining(",")),
            String.valueOf(options.warmUp().toSeconds()),
            String.valueOf(options.duration().toSeconds()));
    int before = Results.read(results).observations().size();
    String name = workload.label() + "-" + round;
    Optional<String> failure = runWorker(name, round, arguments);
    if (failure.isPresent()) {
      fail(new Results.Failure(workload.label(), "raftlog", round, "", failure.get()));
    }
    List<Observation> all = Results.read(results).observations();
    all.subList(before, all.size()).forEach(o -> say("  " + o.what() + ": " + o.figures()));
  }

  private void fail(Results.Failure failure) throws IOException {
    say("failed: " + failure.cause());
    Results.append(results, List.of(Results.line(failure)));
  }

  private Optional<String> runWorker(String name, int round, List<String> arguments)
      throws IOException, InterruptedException {
    Path data = fresh(name);
    List<String> all = new ArrayList<>();
    all.addAll(List.of(results.toString(), data.toString(), String.valueOf(round)));
    all.addAll(arguments);
    Path output = folder.resolve(name + ".log");
    try {
      return jvm.run(all, output, limit());
    } finally {
      Directories.delete(data);
    }
  }

  /** Returns the timeout of a worker. */
  private Duration limit() {
    return options
        .warmUp()
        .plus(options.duration())
        .multipliedBy(MAX_MEASUREMENTS)
        .plus(OVERHEAD_LIMIT);
  }

  private Path fresh(String name) throws IOException {
    Path data = options.data().resolve(name);
    Directories.delete(data);
    return Files.createDirectories(data);
  }

  private void say(String text) {
    long seconds = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
    System.err.printf(Locale.ROOT, "[%d:%02d] %s%n", seconds / 60, seconds % 60, text);
  }
}
