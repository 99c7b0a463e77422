package io.raftlog.trials.outbox;

import io.raftlog.harness.Console;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import io.raftlog.trials.Lines;
import io.raftlog.trials.Options;
import java.io.IOException;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Runs the order service example on three nodes, and repeatedly kills its processes with {@code
 * kill -9}. Once, billing moves to another node. At the end, every node must have every order once
 * and in sequence, and each order must have one invoice. {@link OutboxRounds} implements the steps.
 *
 * <p>The options are the system properties {@code jdbc}, {@code input}, {@code records} and {@code
 * kills}, which the example's README describes, and {@code data}, the parent of the temporary
 * directory.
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
   * Runs the test.
   *
   * @param arguments none
   */
  public static void main(String[] arguments) {
    System.exit(
        run(
            Console.standard(),
            Options.given("input"),
            Options.given("records"),
            Options.given("kills", DEFAULT_KILLS),
            Options.given("jdbc")));
  }

  /** Runs the test and returns the exit code, which is 0 if everything was verified. */
  static int run(
      Console console,
      @Nullable String file,
      @Nullable String records,
      String kills,
      @Nullable String url) {
    Input input;
    int killCount;
    try {
      Lines lines = Lines.ofFileOrSample(file);
      input =
          new Input(
              lines,
              records == null ? lines.count() : Options.number("records", records, MAX_LINES));
      killCount = Options.number("kills", kills, MAX_KILLS);
      TrialException.unless(
          url == null || url.startsWith("jdbc:postgresql:"),
          "jdbc must be a URL that starts with jdbc:postgresql:; omit the option to use H2");
    } catch (TrialException e) {
      console.say("%s", String.valueOf(e.getMessage()));
      return BAD_INPUT;
    }
    console.say("input: %s, %,d lines", input.lines().name(), input.count());
    ProcessCluster processes = new ProcessCluster("outbox", NodeProcess.class, NODES, console);
    return processes.verify(() -> kill(console, processes, input, killCount, url)) ? 0 : FAILED;
  }

  private static void kill(
      Console console, ProcessCluster processes, Input input, int kills, @Nullable String url)
      throws InterruptedException, IOException {
    try (OrderDatabase database = new OrderDatabase(processes.directory(), url)) {
      console.say("database: %s", database.description());
      Report report = new OutboxRounds(console, processes, input, database).run(kills);
      console.print(report.table());
      TrialException.unless(report.isClean(), "the logs or the invoices differ from the orders");
      database.drop();
    } catch (SQLException e) {
      throw new TrialException("cannot use the database: " + e.getMessage(), e);
    }
  }
}
