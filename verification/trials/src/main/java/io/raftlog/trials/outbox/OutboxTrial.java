package io.raftlog.trials.outbox;

import io.raftlog.harness.Console;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import io.raftlog.trials.Lines;
import io.raftlog.trials.Options;
import org.jspecify.annotations.Nullable;

/**
 * Kills the producer and the consumer of the outbox example repeatedly with {@code kill -9}. An
 * application writes lines into an outbox. The example's producer appends them to a log with three
 * nodes, and the example's consumer counts them. Once, the consumer hands over to another node. At
 * the end every node must have every line once and in order, and each line must be counted once.
 * {@link OutboxRounds} has the steps.
 *
 * <p>System properties: {@code input}, a text file, preferably an access log; {@code records}, how
 * many lines to write, starting again at the end of the file; {@code kills}, the number of kills, 6
 * by default; {@code data}, the parent of the temporary directory.
 */
public final class OutboxTrial {
  /** Exit code after a failed check or an unexpected error. */
  static final int FAILED = 1;

  /** Exit code if an option is invalid. */
  static final int BAD_INPUT = 2;

  private static final String DEFAULT_KILLS = "6";
  private static final int NODES = 3;
  private static final int MAX_KILLS = 100;
  private static final int MAX_LINES = 1_000_000;

  private OutboxTrial() {}

  /**
   * Runs the trial.
   *
   * @param arguments none
   */
  public static void main(String[] arguments) {
    System.exit(
        run(
            Console.standard(),
            Options.given("input"),
            Options.given("records"),
            Options.given("kills", DEFAULT_KILLS)));
  }

  /** Runs the trial and returns the exit code, which is 0 if everything was verified. */
  static int run(Console console, @Nullable String file, @Nullable String records, String kills) {
    Input input;
    int killCount;
    try {
      Lines lines = Lines.ofFileOrSample(file);
      input =
          new Input(
              lines,
              records == null ? lines.count() : Options.number("records", records, MAX_LINES));
      killCount = Options.number("kills", kills, MAX_KILLS);
    } catch (TrialException e) {
      console.say("%s", String.valueOf(e.getMessage()));
      return BAD_INPUT;
    }
    console.say("input: %s, %,d lines", input.lines().name(), input.count());
    ProcessCluster processes = new ProcessCluster("outbox", NodeProcess.class, NODES, console);
    return processes.verify(() -> kill(console, processes, input, killCount)) ? 0 : FAILED;
  }

  private static void kill(Console console, ProcessCluster processes, Input input, int kills)
      throws InterruptedException {
    try (OutboxRounds rounds = new OutboxRounds(console, processes, input)) {
      Report report = rounds.run(kills);
      console.print(report.table());
      TrialException.unless(report.isClean(), "the logs or the totals differ from the input");
    }
  }
}
