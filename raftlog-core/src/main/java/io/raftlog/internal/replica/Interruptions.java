package io.raftlog.internal.replica;

/**
 * Measures how much of its grace period a replica has used. An interruption is a time in which the
 * replica has no leader or has not caught up. Interruptions add up until the replica has worked for
 * a whole period. Written by the loop thread, read by any thread.
 */
public final class Interruptions {
  /** The period's length in election timeouts, which allows for one failed election. */
  private static final int ELECTION_TIMEOUTS = 4;

  /** Working time cancels a tenth as much interrupted time, so brief handovers never add up. */
  private static final int RECOVERY_DIVISOR = 10;

  private final long periodNanos;

  /** Leaves time for a leadership transfer, which often follows a recovery. */
  private final long maxCarriedNanos;

  private volatile long beganNanos;

  /** The part of the period that earlier interruptions had used when the latest one began. */
  private volatile long carriedNanos;

  private long endedNanos;
  private boolean isStartup = true;

  Interruptions(long electionTimeoutNanos, long nowNanos) {
    periodNanos = ELECTION_TIMEOUTS * electionTimeoutNanos;
    maxCarriedNanos = periodNanos - electionTimeoutNanos / 4;
    beganNanos = nowNanos;
  }

  /** Grants a whole period for the log's bootstrap, which does not count towards later ones. */
  void bootstrap(long nowNanos) {
    beganNanos = nowNanos;
  }

  void begin(long nowNanos) {
    long worked = nowNanos - endedNanos;
    long used = Math.min(carriedNanos + (endedNanos - beganNanos), maxCarriedNanos);
    beganNanos = nowNanos;
    carriedNanos =
        (isStartup || worked >= periodNanos) ? 0 : Math.max(0, used - worked / RECOVERY_DIVISOR);
    isStartup = false;
  }

  void end(long nowNanos) {
    endedNanos = nowNanos;
  }

  /**
   * Whether the latest interruption is still within the period.
   *
   * @param readyNanos when the node was first ready; earlier interruptions get no grace period
   */
  public boolean isWithinPeriod(long readyNanos, long nowNanos) {
    long carried = carriedNanos;
    long began = beganNanos;
    return began - readyNanos >= 0
        && nowNanos - began + Math.min(carried, began - readyNanos) < periodNanos;
  }
}
