package io.raftlog.benchmarks.comparison;

import io.raftlog.benchmarks.contender.ContenderKind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The measurements that share one set of JVMs, so that later rows profit from the earlier warm-ups.
 *
 * @param setup the arrangement of the processes
 * @param kinds the contenders, in the order in which they run; all have the same class path
 * @param rows the rows that each contender runs
 */
public record Session(Setup setup, List<ContenderKind> kinds, List<Row> rows) {
  /** The label of the system with which the event store is compared. */
  public static final String POSTGRESQL = "postgresql";

  /** The weight of starting the processes, filling logs and reading them back. */
  private static final int OVERHEAD_WEIGHT = 30;

  /**
   * Groups rows and contenders into sessions. Both configurations of Kafka's client rows share
   * their brokers, because they differ only in a topic setting.
   *
   * @param chosen returns the requested contenders of a setup; unsupported contenders are skipped
   */
  public static List<Session> plan(List<Row> rows, Function<Setup, List<ContenderKind>> chosen) {
    List<Session> sessions = new ArrayList<>();
    for (Setup setup : Setup.values()) {
      List<Row> own =
          rows.stream().filter(row -> row.setup() == setup).sorted().distinct().toList();
      List<ContenderKind> kafkas = new ArrayList<>();
      for (ContenderKind kind : chosen.apply(setup)) {
        if (own.isEmpty() || !setup.supported().contains(kind)) {
          continue;
        }
        if (setup == Setup.CLIENTS && kind != ContenderKind.RAFTLOG) {
          kafkas.add(kind);
        } else {
          sessions.add(new Session(setup, List.of(kind), own));
        }
      }
      if (!kafkas.isEmpty()) {
        sessions.add(new Session(setup, kafkas.stream().sorted().distinct().toList(), own));
      }
    }
    return sessions;
  }

  /** The labels of the contenders for which this session saves results. */
  public List<String> contenders() {
    return setup == Setup.EVENTS
        ? List.of(ContenderKind.RAFTLOG.label(), POSTGRESQL)
        : kinds.stream().map(ContenderKind::label).toList();
  }

  /** The weight of the whole session in a {@link Budget}. */
  public int weight() {
    return OVERHEAD_WEIGHT
        + contenders().stream()
            .flatMapToInt(contender -> rows.stream().mapToInt(row -> weight(row, contender)))
            .sum();
  }

  int weight(Row row, String contender) {
    return row.weight(contenders().get(0).equals(contender));
  }

  /** The name in file names and messages. */
  public String label() {
    return setup.label() + "-" + String.join("-", contenders());
  }
}
