package io.raftlog.benchmarks.comparison;

import java.util.List;
import java.util.Locale;

/** The loads of the comparison, in the order in which they are measured and reported. */
public enum Row {
  /** Appends of text records, with 1,024 in flight. */
  BULK_TEXT(Setup.APPENDS, "appends of text in bulk", 110, 110),
  /** Appends of incompressible records, with 1,024 in flight. */
  BULK_RANDOM(Setup.APPENDS, "appends of random bytes in bulk", 50, 50),
  /** One append at a time. */
  SINGLE(Setup.APPENDS, "one append at a time", 60, 60),
  /** A producer at full speed, and a consumer on each member. */
  EMBEDDED_LIVE(Setup.EMBEDDED, "from a producer to a group on the members", 130, 130),
  /** A producer at a fixed rate, and a consumer on each member. */
  EMBEDDED_PACED(Setup.EMBEDDED, "to a group on the members at 500 records/s", 100, 100),
  /** A producer at full speed, and eight consumers. */
  LIVE(Setup.CLIENTS, "from a producer to eight consumers", 300, 70),
  /** A producer at a fixed rate, and eight consumers. */
  PACED(Setup.CLIENTS, "to eight consumers at 500 records/s", 140, 70),
  /** One consumer reads a backlog repeatedly. */
  BACKLOG_1(Setup.CLIENTS, "one consumer drains a backlog", 90, 50),
  /** Eight consumers read a backlog repeatedly. */
  BACKLOG_8(Setup.CLIENTS, "eight consumers drain a backlog", 100, 40),
  /** Writers that read the history of a key, and then append to it. */
  EVENTS(Setup.EVENTS, "64 writers read a key's events and append one", 150, 70),
  /** The work of {@link #EVENTS}, through blocking calls of {@code Decider.decide}. */
  DECIDE(Setup.EVENTS, "64 threads do the same through decide", 120, 70);

  /** The name of the figure for throughput. For all other figures, lower is better. */
  public static final String RATE = "records/s";

  /** The name of the figure for the median latency. */
  public static final String P50 = "median ms";

  /** The name of the figure for the 99th percentile of the latency. */
  public static final String P99 = "p99 ms";

  /** The name of the figure for the CPU time of all JVMs, without their JIT compilers. */
  public static final String CORES = "cores used";

  private final Setup setup;
  private final String title;
  private final int firstSeconds;
  private final int laterSeconds;

  Row(Setup setup, String title, int firstSeconds, int laterSeconds) {
    this.setup = setup;
    this.title = title;
    this.firstSeconds = firstSeconds;
    this.laterSeconds = laterSeconds;
  }

  /** The processes in which this row is measured. */
  public Setup setup() {
    return setup;
  }

  /** The description of the load in the report. */
  public String title() {
    return title;
  }

  /**
   * Returns this row's weight in the {@link Budget}: the seconds that it usually needs on two
   * cores.
   *
   * @param isFirst whether the contender is the first to use its JVMs, which are then still cold
   */
  public int weight(boolean isFirst) {
    return isFirst ? firstSeconds : laterSeconds;
  }

  /** The names of the figures that the report shows. */
  public List<String> figures() {
    return switch (this) {
      case SINGLE -> List.of(P50, P99);
      case EMBEDDED_PACED, PACED -> List.of(P50, P99, CORES);
      case BULK_TEXT, BULK_RANDOM, EMBEDDED_LIVE, LIVE, BACKLOG_1, BACKLOG_8, EVENTS, DECIDE ->
          List.of(RATE);
    };
  }

  /** Whether the report also shows this row's first minute, in which the JVM is cold. */
  public boolean showsFirstMinute() {
    return this == BULK_TEXT;
  }

  /** The name on the command line. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
