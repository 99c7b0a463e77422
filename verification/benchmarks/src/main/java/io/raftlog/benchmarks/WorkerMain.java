package io.raftlog.benchmarks;

import io.raftlog.benchmarks.report.Results;
import io.raftlog.benchmarks.scenario.Scenario;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * Runs one scenario in its own JVM, so that no earlier run has influenced the heap or the JIT
 * compiler. Started by {@link Rounds}. Appends the results as lines of JSON to a file.
 */
public final class WorkerMain {
  private WorkerMain() {}

  /** Runs with the arguments {@code RESULTS DIRECTORY ROUND WORKLOAD RECORDS WARMUP SECONDS}. */
  public static void main(String[] arguments) {
    int code = 0;
    try {
      Results.append(Path.of(arguments[0]), scenario(arguments));
    } catch (Exception e) {
      e.printStackTrace();
      code = 1;
    }
    // A failed scenario can leave non-daemon threads, which would keep the JVM running.
    System.exit(code);
  }

  private static List<String> scenario(String[] arguments) throws Exception {
    Scenario.Setting setting =
        new Scenario.Setting(
            arguments[3],
            Integer.parseInt(arguments[2]),
            Path.of(arguments[1]),
            Arrays.stream(arguments[4].split(",", -1)).map(Integer::valueOf).toList(),
            Duration.ofSeconds(Long.parseLong(arguments[5])),
            Duration.ofSeconds(Long.parseLong(arguments[6])));
    Scenario scenario = Workload.of(arguments[3]).scenario().orElseThrow();
    return scenario.run(setting).stream().map(Results::line).toList();
  }
}
