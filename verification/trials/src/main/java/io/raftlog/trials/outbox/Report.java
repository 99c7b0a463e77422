package io.raftlog.trials.outbox;

import io.raftlog.harness.audit.Findings;
import java.util.List;
import java.util.Locale;

/**
 * The result of {@link OutboxTrial}.
 *
 * @param lines how many lines were written into the outbox
 * @param producerKills how many times the producer's process was killed
 * @param consumerKills how many times the consumer's process was killed
 * @param moves how many times the consumer moved to another node and the old one stopped
 * @param redelivered how many records were delivered again after they had been counted
 * @param log the errors in the nodes' logs
 * @param miscounted for how many HTTP statuses the consumer's totals are wrong
 * @param seconds the time until the last line was counted and committed
 */
record Report(
    long lines,
    int producerKills,
    int consumerKills,
    int moves,
    long redelivered,
    Findings log,
    int miscounted,
    double seconds) {

  boolean isClean() {
    return log.isClean() && miscounted == 0;
  }

  /** Returns the result as a table. */
  String table() {
    List<String> rows =
        List.of(
            row("lines", lines, "written into the outbox"),
            row("producer killed", producerKills, "times, by kill -9"),
            row("consumer killed", consumerKills, "times, by kill -9"),
            row("consumer moved", moves, "times, and the old one stopped"),
            row("redelivered", redelivered, "records came again and were not counted again"),
            row("lost", log.lost(), "lines, on the node that lacks most"),
            row("doubled", log.doubled(), "lines"),
            row("out of order", log.misplaced(), "lines"),
            row("foreign", log.foreign(), "records that are no line of the input"),
            row("miscounted", miscounted, "HTTP statuses with totals other than the input's"),
            String.format(Locale.ROOT, "  %-16s %9.1f  %s", "time", seconds, "seconds"));
    return String.join("\n", rows);
  }

  private static String row(String name, long value, String what) {
    return String.format(Locale.ROOT, "  %-16s %,9d  %s", name, value, what);
  }
}
