package io.raftlog.internal.raft;

/**
 * Records when a leader was elected and last confirmed, so that the consumer leases of successive
 * leaders do not overlap. A lease is the time for which a consumer may handle its records without a
 * renewal. All times are on the leader's monotonic clock. No commit, vote or read depends on them.
 *
 * <p>A leader starts or renews a lease only up to {@code graceNanos} after a majority last
 * confirmed its leadership. The next leader is elected after that confirmation. A new leader can
 * therefore assume that all leases of earlier leaders began at most {@code graceNanos} after its
 * own election.
 *
 * @param confirmedNanos when this leader sent the last message that a majority has confirmed
 * @param graceNanos the maximum time between a confirmed message and the next confirmation on a
 *     healthy network
 */
public record Tenure(long term, long electedNanos, long confirmedNanos, long graceNanos) {
  /** The latest possible start of a lease that this leader issues. */
  public long renewableUntilNanos() {
    return confirmedNanos + graceNanos;
  }

  /** The latest possible start of a lease that an earlier leader issued. */
  public long inheritedUntilNanos() {
    return electedNanos + graceNanos;
  }
}
