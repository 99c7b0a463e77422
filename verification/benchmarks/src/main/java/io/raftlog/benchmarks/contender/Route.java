package io.raftlog.benchmarks.contender;

/** Where the appends of a load go. */
public enum Route {
  /** To the leader of the one log. */
  LEADER("at the leader"),
  /** To the one log, through a producer on each node in turn. */
  ALL_NODES("at all nodes"),
  /** As {@link #LEADER}, measured in turns with {@link #MANY_LOGS}. */
  ONE_LOG("1 log"),
  /** To {@link #LOGS} further logs in turn, each at its leader. */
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

  /** The route with which this one is compared; itself if it spreads nothing. */
  public Route base() {
    return switch (this) {
      case LEADER, ALL_NODES -> LEADER;
      case ONE_LOG, MANY_LOGS -> ONE_LOG;
    };
  }
}
