package io.raftlog.trials.failover;

import io.raftlog.trials.Console;
import io.raftlog.trials.Options;
import io.raftlog.trials.Scratch;
import io.raftlog.trials.TrialException;
import java.nio.file.Path;
import java.util.Map;

/**
 * Kills the leader's process repeatedly with {@code kill -9}, while three processes, each with one
 * node, append to a log. At the end the log must have exactly the records that were sent. {@link
 * KillRounds} has the steps.
 *
 * <p>System properties: {@code rounds}, the number of kills, 10 by default; {@code data}, the
 * parent of the temporary directory.
 */
public final class KillNine {
  private static final String DEFAULT_ROUNDS = "10";
  private static final int MAX_ROUNDS = 1_000;

  private KillNine() {}

  /**
   * Runs the trial. The last line of its output is JSON.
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
   * Runs the trial and returns the exit code, which is 0 only if everything was verified.
   *
   * @param classPaths class paths by node ID, for nodes that run other classes than this process
   */
  static int run(Console console, int rounds, Map<String, String> classPaths) {
    Path directory = Scratch.create("kill9-");
    KillReport report = KillReport.failed(rounds);
    KillRounds killRounds = new KillRounds(console, directory, classPaths);
    try {
      report = killRounds.run(rounds);
    } catch (RuntimeException | InterruptedException e) {
      e.printStackTrace();
      console.say("FAILED: %s", String.valueOf(e.getMessage()));
    } finally {
      killRounds.killAll();
    }
    if (report.verified()) {
      Scratch.delete(directory);
      console.say("verified; removed %s", directory);
    } else {
      console.say("NOT VERIFIED; what the processes stored and logged is kept in %s", directory);
    }
    console.print(report.json());
    return report.verified() ? 0 : Failover.FAILED;
  }
}
