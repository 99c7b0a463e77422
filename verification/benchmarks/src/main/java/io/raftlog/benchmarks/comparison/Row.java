package io.raftlog.benchmarks.comparison;

import java.math.BigDecimal;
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
  /** The load of {@link #EMBEDDED_PACED}, at 5,000 records a second. */
  EMBEDDED_PACED_5000(Setup.EMBEDDED, "to a group on the members at 5,000 records/s", 60, 60),
  /** The load of {@link #EMBEDDED_PACED}, at 15,000 records a second. */
  EMBEDDED_PACED_15000(Setup.EMBEDDED, "to a group on the members at 15,000 records/s", 60, 60),
  /** A consumer on each member reads a backlog repeatedly. */
  EMBEDDED_BACKLOG(Setup.EMBEDDED, "a group on the members drains a backlog", 60, 60),
  /** The cost of each append to a log with many groups, at a fixed rate. */
  GROUPS(Setup.EMBEDDED, "one append to a log with 50 groups", 90, 90),
  /** The cost of many idle logs, each with a group. */
  IDLE_GROUPS(Setup.EMBEDDED, "one second of 300 idle logs with a group each", 40, 40),
  /** The cost of a member's status, in the cluster of {@link #IDLE_GROUPS}. */
  STATUS(Setup.EMBEDDED, "one status of 300 idle logs with a group each", 40, 40),
  /** The cost of many idle logs without groups. */
  IDLE_LOGS(Setup.EMBEDDED, "one second of 300 idle logs without groups", 40, 40),
  /** A producer at full speed, and eight consumers. */
  LIVE(Setup.CLIENTS, "from a producer to eight consumers", 300, 70),
  /** A producer at a fixed rate, and eight consumers. */
  PACED(Setup.CLIENTS, "to eight consumers at 500 records/s", 140, 70),
  /** The load of {@link #PACED}, at 5,000 records a second. */
  PACED_5000(Setup.CLIENTS, "to eight consumers at 5,000 records/s", 100, 70),
  /** The load of {@link #PACED}, at 15,000 records a second. */
  PACED_15000(Setup.CLIENTS, "to eight consumers at 15,000 records/s", 100, 70),
  /** One consumer reads a backlog repeatedly. */
  BACKLOG_1(Setup.CLIENTS, "one consumer drains a backlog written at full speed", 90, 50),
  /** Eight consumers read a backlog repeatedly. */
  BACKLOG_8(Setup.CLIENTS, "eight consumers drain a backlog written at full speed", 100, 40),
  /** The load of {@link #BACKLOG_1}, on small batches from the producer of {@link #PACED_5000}. */
  ORDINARY_1(Setup.CLIENTS, "one consumer drains a backlog written at 5,000 records/s", 60, 40),
  /** The load of {@link #BACKLOG_8}, on the backlog of {@link #ORDINARY_1}. */
  ORDINARY_8(Setup.CLIENTS, "eight consumers drain a backlog written at 5,000 records/s", 60, 40),
  /** A group reads a backlog repeatedly, and its handler waits for each record. */
  WAITING_SINGLE(Setup.CLIENTS, "16 threads wait 10 ms for each record", 60, 60),
  /** A group reads a backlog repeatedly, and its handler waits for each batch. */
  WAITING_BATCH(Setup.CLIENTS, "16 threads wait 100 ms for each batch of up to 256", 60, 60),
  /** The load of {@link #WAITING_SINGLE}, while the handler fails for 1% of the keys. */
  KEYS_DOWN(Setup.CLIENTS, "10 of 1,024 keys are down", 70, 70),
  /** Writers that read the history of a key, and then append to it. */
  EVENTS(Setup.EVENTS, "64 writers read a key's events and append one", 150, 70),
  /** The work of {@link #EVENTS}, through blocking calls of {@code Decider.decide}. */
  DECIDE(Setup.EVENTS, "64 threads do the same through decide", 120, 70);

  /** The name of the figure for throughput. */
  public static final String RATE = "records/s";

  /** The name of the figure for the healthy keys that cannot finish while other keys are down. */
  public static final String STOPPED = "% of the healthy keys that stop";

  /** The name of the figure for the healthy keys' throughput, divided by that with no key down. */
  public static final String RELATIVE_RATE = "healthy keys' throughput relative to no key down";

  /** The name of the figure for the median latency. */
  public static final String P50 = "median ms";

  /** The name of the figure for the 99th percentile of the latency. */
  public static final String P99 = "p99 ms";

  /** The percentiles of the latency that each period of a row with a fixed rate stores. */
  public static final List<Double> PERCENTILES =
      List.of(50.0, 75.0, 90.0, 95.0, 98.0, 99.0, 99.5, 99.8, 99.9, 99.95, 99.99);

  /** The name of the figure for the CPU time of all JVMs, without their JIT compilers. */
  public static final String CORES = "cores used";

  /** The name of the figure for the CPU time of one unit of work, without the JIT compiler. */
  public static final String CPU = "CPU ms";

  /** The name of the figure for the heap that one unit of work allocates. */
  public static final String ALLOCATED = "kB allocated";

  /** The name of the figure for the syncs that one unit of work causes on each member. */
  public static final String SYNCS = "syncs on a member";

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

  /** Whether a higher value of the named figure is better than a lower value. */
  public static boolean isHigherBetter(String figure) {
    return figure.equals(RATE) || figure.equals(RELATIVE_RATE);
  }

  /** Returns the name of the figure for a percentile of the latency, such as {@link #P99}. */
  public static String latencyAt(double percentile) {
    return nameOf(percentile) + " ms";
  }

  /** Returns the name of a percentile, such as "median" or "p99.9". */
  public static String nameOf(double percentile) {
    return percentile == 50
        ? "median"
        : "p" + BigDecimal.valueOf(percentile).stripTrailingZeros().toPlainString();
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
      case EMBEDDED_PACED,
          EMBEDDED_PACED_5000,
          EMBEDDED_PACED_15000,
          PACED,
          PACED_5000,
          PACED_15000 ->
          List.of(P50, P99, CORES);
      case KEYS_DOWN -> List.of(STOPPED, RELATIVE_RATE);
      case GROUPS -> List.of(CPU, ALLOCATED, SYNCS);
      case IDLE_GROUPS, STATUS, IDLE_LOGS -> List.of(CPU, ALLOCATED);
      case BULK_TEXT,
          BULK_RANDOM,
          EMBEDDED_LIVE,
          EMBEDDED_BACKLOG,
          LIVE,
          BACKLOG_1,
          BACKLOG_8,
          ORDINARY_1,
          ORDINARY_8,
          WAITING_SINGLE,
          WAITING_BATCH,
          EVENTS,
          DECIDE ->
          List.of(RATE);
    };
  }

  /** The records that this row sends to a group each second; 0 if it has no such fixed rate. */
  public int perSecond() {
    return switch (this) {
      case EMBEDDED_PACED, PACED -> 500;
      case EMBEDDED_PACED_5000, PACED_5000 -> 5_000;
      case EMBEDDED_PACED_15000, PACED_15000 -> 15_000;
      default -> 0;
    };
  }

  /** Whether this row measures latency at a fixed rate that is high enough to fill batches. */
  public boolean isUnderLoad() {
    return perSecond() > PACED.perSecond();
  }

  /** Whether this row measures what a fixed amount of work costs, rather than a speed. */
  public boolean isCost() {
    return figures().contains(CPU);
  }

  /** Whether this row's handler waits in each call, as if for a database. */
  public boolean hasWaitingHandler() {
    return this == WAITING_SINGLE || this == WAITING_BATCH || this == KEYS_DOWN;
  }

  /**
   * Whether this row is measured in a mostly idle cluster, where the JIT compilers outweigh the
   * little work for minutes. Such a row has a fixed warm-up, and the report marks it as not warm.
   */
  public boolean isIdle() {
    return this == IDLE_GROUPS || this == STATUS || this == IDLE_LOGS || hasWaitingHandler();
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
