package io.raftlog.internal.core;

/**
 * What a leader knows about the time of its term, on its own monotonic clock. Leases depend on it,
 * but no commit, vote or read does.
 *
 * <p>A leader lets no lease begin later than {@code graceNanos} after its last confirmation. Its
 * successor is elected after that confirmation. So all leases of earlier leaders began at most
 * {@code graceNanos} after this leader's election.
 *
 * @param confirmedNanos when this leader sent the last message that a majority has confirmed
 * @param graceNanos how old a confirmation gets between heartbeats on a healthy network
 */
public record Tenure(long term, long electedNanos, long confirmedNanos, long graceNanos) {
  /** The latest time from which a lease of this leader may count. */
  public long renewableUntilNanos() {
    return confirmedNanos + graceNanos;
  }

  /** The latest time from which a lease of an earlier leader may count. */
  public long inheritedUntilNanos() {
    return electedNanos + graceNanos;
  }
}
