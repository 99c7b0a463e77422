package io.raftlog.benchmarks.contender;

/** Where the appends of a load go. */
public enum Route {
  /** All appends go to the leader of a single log. */
  LEADER("at the leader"),
  /** Appends go to a single log, round-robin through a producer on each node. */
  ALL_NODES("at all nodes"),
  /** Like {@link #LEADER}, but measured next to {@link #MANY_LOGS} as its baseline. */
  ONE_LOG("1 log"),
  /** Appends go round-robin to the leaders of {@link #LOGS} additional logs. */
  MANY_LOGS(Route.LOGS + " logs");

  /** The number of logs, or partitions, of {@link #MANY_LOGS}. */
  public static final int LOGS = 256;

  private final String title;

  Route(String title) {
    this.title = title;
  }

  public String title() {
    return title;
  }

  /** Returns the baseline with which this route is compared. A baseline route returns itself. */
  public Route base() {
    return switch (this) {
      case LEADER, ALL_NODES -> LEADER;
      case ONE_LOG, MANY_LOGS -> ONE_LOG;
    };
  }
}
