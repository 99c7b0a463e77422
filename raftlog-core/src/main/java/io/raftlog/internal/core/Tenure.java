package io.raftlog.internal.core;

/**
 * The times, on the leader's monotonic clock, that bound consumer leases across leader changes. No
 * commit, vote or read depends on them.
 *
 * <p>A leader lets no lease begin later than {@code graceNanos} after its last confirmation. Its
 * successor is elected after that confirmation. So all leases of earlier leaders began at most
 * {@code graceNanos} after this leader's election.
 *
 * @param confirmedNanos when this leader sent the last message that a majority has confirmed
 * @param graceNanos the maximum age that a confirmation reaches between heartbeats on a healthy
 *     network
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
