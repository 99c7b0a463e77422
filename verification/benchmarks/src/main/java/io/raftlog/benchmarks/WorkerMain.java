package io.raftlog.benchmarks;

import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.contender.Directories;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.limits.Limits;
import io.raftlog.benchmarks.load.AppendWorkload;
import io.raftlog.benchmarks.load.Flags;
import io.raftlog.benchmarks.report.Results;
import io.raftlog.benchmarks.scenario.Scenario;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Performs one run in its own JVM, so that no other contender has influenced the heap or the JIT
 * compiler. Started by {@link BenchMain}. Appends the results as lines of JSON to a file.
 */
public final class WorkerMain {
  static final String LIMITS = "limits";
  static final String COMPARISON = "comparison";
  private static final String APPEND = "append";
  static final String SCENARIO = "scenario";

  private WorkerMain() {}

  /**
   * Runs with the arguments {@code WHAT RESULTS DIRECTORY ROUND}, followed by the workload's own
   * arguments, which {@link Rounds} or {@link Comparison} supplies.
   */
  public static void main(String[] arguments) {
    int code = 0;
    try {
      Path results = Path.of(arguments[1]);
      Path directory = Path.of(arguments[2]);
      int round = Integer.parseInt(arguments[3]);
      List<String> lines =
          switch (arguments[0]) {
            case LIMITS ->
                new Limits(directory, round)
                    .measure().stream().map(Results::line).collect(Collectors.toList());
            case COMPARISON -> comparison(arguments, directory, results);
            case APPEND -> append(arguments, round, directory);
            case SCENARIO -> scenario(arguments, round, directory);
            default -> throw new IllegalArgumentException("cannot run " + arguments[0]);
          };
      Results.append(results, lines);
    } catch (Exception e) {
      e.printStackTrace();
      code = 1;
    }
    // Contenders leave non-daemon threads, which would keep the JVM running.
    System.exit(code);
  }

  /** Returns no lines, because a session saves each row as soon as it has ended. */
  private static List<String> comparison(String[] arguments, Path directory, Path results)
      throws Exception {
    Options options = options(arguments, directory);
    Comparison.measure(
        options,
        options.sessions().get(Integer.parseInt(arguments[4])),
        Duration.ofSeconds(Long.parseLong(arguments[5])),
        directory,
        results);
    return List.of();
  }

  private static Options options(String[] arguments, Path directory) {
    return Options.parse(List.of(arguments).subList(6, arguments.length), directory, directory);
  }

  /**
   * Measures each payload size on a new cluster. Only the first size gets the full warm-up, because
   * the JIT has compiled the code by the time the others run.
   */
  private static List<String> append(String[] arguments, int round, Path directory)
      throws Exception {
    Options options = options(arguments, directory);
    List<String> lines = new ArrayList<>();
    for (int payloadBytes : options.payloadBytes()) {
      Duration warmUp = options.warmUp().dividedBy(lines.isEmpty() ? 1 : 4);
      Path data = Files.createDirectories(directory.resolve("of-" + payloadBytes));
      new AppendWorkload(
              ContenderKind.of(arguments[4]),
              round,
              Flags.valueOf(arguments[5]),
              Steps.ofAppend(options, new Payloads(payloadBytes), warmUp))
          .run(data)
          .forEach(measurement -> lines.add(Results.line(measurement)));
      Directories.delete(data);
    }
    return lines;
  }

  private static List<String> scenario(String[] arguments, int round, Path directory)
      throws Exception {
    Scenario.Setting setting =
        new Scenario.Setting(
            arguments[4],
            round,
            directory,
            Arrays.stream(arguments[5].split(",", -1)).map(Integer::valueOf).toList(),
            Duration.ofSeconds(Long.parseLong(arguments[6])),
            Duration.ofSeconds(Long.parseLong(arguments[7])),
            Duration.ofSeconds(Long.parseLong(arguments[8])),
            Integer.parseInt(arguments[9]),
            Integer.parseInt(arguments[10]),
            arguments.length > 11 ? Path.of(arguments[11]) : null);
    Scenario scenario = Workload.of(arguments[4]).scenario().orElseThrow();
    return scenario.run(setting).stream().map(Results::line).toList();
  }
}
