package io.raftlog.trials.failover;

import io.raftlog.harness.Console;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import io.raftlog.trials.Options;
import io.raftlog.trials.cluster.Cluster;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Kills the leader's process repeatedly with {@code kill -9}, while three processes, each with one
 * node, append to a log. At the end the log must have exactly the records that were sent. {@link
 * KillRounds} implements the steps.
 *
 * <p>System properties: {@code rounds}, the number of kills, 10 by default; {@code data}, the
 * parent of the temporary directory.
 */
public final class KillNine {
  private static final String DEFAULT_ROUNDS = "10";
  private static final int MAX_ROUNDS = 1_000;

  private KillNine() {}

  /**
   * Runs the test. The last line of its output is JSON.
   *
   * @param arguments none
   */
  public static void main(String[] arguments) {
    Console console = Console.standard();
    int rounds;
    try {
      rounds = Options.number("rounds", Options.given("rounds", DEFAULT_ROUNDS), MAX_ROUNDS);
    } catch (TrialException e) {
      console.say("%s", String.valueOf(e.getMessage()));
      System.exit(Failover.BAD_INPUT);
      return;
    }
    System.exit(run(console, rounds, Map.of()));
  }

  /**
   * Runs the test and returns the exit code, which is 0 only if everything was verified.
   *
   * @param classPaths class paths by node ID, for nodes that run a different build
   */
  static int run(Console console, int rounds, Map<String, String> classPaths) {
    ProcessCluster processes =
        new ProcessCluster("kill9", NodeProcess.class, Cluster.NODE_IDS.size(), console);
    classPaths.forEach(processes::useClassPath);
    AtomicReference<KillReport> report = new AtomicReference<>(KillReport.failed(rounds));
    boolean verified =
        processes.verify(
            () -> {
              KillReport found = new KillRounds(console, processes).run(rounds);
              report.set(found);
              TrialException.unless(found.verified(), "the logs differ from what was sent");
            });
    console.print(Objects.requireNonNull(report.get()).json());
    return verified ? 0 : Failover.FAILED;
  }
}
