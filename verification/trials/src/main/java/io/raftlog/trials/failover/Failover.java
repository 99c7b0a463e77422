package io.raftlog.trials.failover;

import io.raftlog.harness.Console;
import io.raftlog.harness.Scratch;
import io.raftlog.harness.TrialException;
import io.raftlog.trials.Lines;
import io.raftlog.trials.Options;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Publishes a file line by line through three nodes in one JVM. After half of the records it cuts
 * the leader off from its network and its disk at the same instant, and then restarts it. It also
 * sends every tenth record a second time. At the end every node must have each line once and in
 * order. {@link FailoverTrial} implements the steps.
 *
 * <p>System properties: {@code input}, a text file; {@code records}, how many lines to publish,
 * wrapping around at the end of the file; {@code data}, the parent of the temporary directory.
 */
public final class Failover {
  /** Exit code after a failed check or an unexpected error. */
  static final int FAILED = 1;

  /** Exit code if an option is invalid or the input cannot be published. */
  static final int BAD_INPUT = 2;

  /** Limited because an offset for each record is kept in memory. */
  private static final int MAX_RECORDS = 50_000_000;

  private Failover() {}

  /**
   * Runs the test. The last line of its output is JSON.
   *
   * @param arguments none
   */
  public static void main(String[] arguments) {
    System.exit(run(Console.standard(), Options.given("input"), Options.given("records")));
  }

  /** Runs the test and returns the exit code, which is 0 if everything was verified. */
  static int run(Console console, @Nullable String input, @Nullable String records) {
    Lines lines;
    long count;
    try {
      lines = Lines.ofFileOrSample(input);
      count = records == null ? lines.count() : Options.number("records", records, MAX_RECORDS);
    } catch (TrialException e) {
      console.say("%s", String.valueOf(e.getMessage()));
      console.print(Report.failed(0).json());
      return BAD_INPUT;
    }
    return runTrial(console, new FailoverTrial(console, lines, count), count);
  }

  private static int runTrial(Console console, FailoverTrial trial, long records) {
    Path directory = Scratch.create("failover-");
    try {
      Report report = trial.run(directory);
      if (report.verified()) {
        Scratch.delete(directory);
        console.say("verified; removed %s", directory);
      } else {
        console.say("NOT VERIFIED; what the nodes stored is kept in %s", directory);
      }
      console.print(report.json());
      return report.verified() ? 0 : FAILED;
    } catch (RuntimeException | InterruptedException e) {
      e.printStackTrace();
      console.say("FAILED: %s", String.valueOf(e.getMessage()));
      console.say("what the nodes stored is kept in %s", directory);
      console.print(Report.failed(records).json());
      return FAILED;
    }
  }
}
