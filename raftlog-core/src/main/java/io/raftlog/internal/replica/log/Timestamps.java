package io.raftlog.internal.replica.log;

import io.raftlog.NodeId;
import io.raftlog.internal.shared.RateLimit;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Creates the timestamps of entries from the leader's wall clock. Owned by the loop thread.
 *
 * <p>Timestamps do not decrease after a small clock correction, or when a new leader's clock is
 * slightly behind its predecessor's. A large difference means that one of the clocks is wrong. The
 * current leader's clock is then used, and timestamps may decrease. Otherwise a single leader with
 * a clock in the future would determine the timestamps of all records until that time is reached.
 */
final class Timestamps {
  /**
   * The largest clock difference that counts as small: 10 s. Synchronised clocks differ by less
   * than this, and users can tolerate such an error in a timestamp.
   */
  static final long MAX_DIFFERENCE_MILLIS = 10_000;

  /** Start of 2024. A clock with an earlier time has not been set since the host was started. */
  static final long EARLIEST_MILLIS = 1_704_067_200_000L;

  /**
   * The minimum time between two warnings about clocks: 10 minutes. A wrong clock stays wrong until
   * an operator fixes it, so more frequent warnings would only flood the log.
   */
  private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final LongSupplier wallMillis;
  private final ReplicaLogger log;
  private final RateLimit warnings = new RateLimit(INTERVAL_NANOS);

  /** The timestamp of the last entry. */
  private long last;

  /**
   * Continues the timestamps of a log.
   *
   * @param last the timestamp of its last entry, 0 if there is none
   */
  Timestamps(LongSupplier wallMillis, ReplicaLogger log, long last) {
    this.wallMillis = wallMillis;
    this.log = log;
    this.last = last;
  }

  /** Records the timestamp of an appended entry, from this leader or another. */
  void appended(long timestamp) {
    last = timestamp;
  }

  /** The age of the last entry by this node's wall clock; never negative. */
  long nanosSinceLast() {
    return TimeUnit.MILLISECONDS.toNanos(Math.max(0, wallMillis.getAsLong() - last));
  }

  /** The timestamp for the leader's next entry. Warns if the clock is far behind the last entry. */
  long next(long nowNanos) {
    long wall = wallMillis.getAsLong();
    if (last - wall > MAX_DIFFERENCE_MILLIS && warnings.isDue(nowNanos)) {
      log.behindLastEntry(last - wall, wall >= EARLIEST_MILLIS);
    }
    return timestampAt(wall);
  }

  /** The timestamp that this node would give to an entry now. */
  long current() {
    return timestampAt(wallMillis.getAsLong());
  }

  private long timestampAt(long wall) {
    boolean stepsBack = last - wall > MAX_DIFFERENCE_MILLIS && wall >= EARLIEST_MILLIS;
    return stepsBack ? wall : Math.max(last, wall);
  }

  /**
   * Warns if the timestamp that a leader has given to its own entry is far ahead of this node's
   * clock.
   */
  void received(NodeId leader, long timestamp, long nowNanos) {
    long ahead = timestamp - wallMillis.getAsLong();
    if (ahead > MAX_DIFFERENCE_MILLIS && warnings.isDue(nowNanos)) {
      log.leaderIsAhead(leader, ahead);
    }
  }
}
