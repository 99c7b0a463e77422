package io.raftlog.internal.support;

import io.raftlog.internal.shared.writes.CallBudget;

/** The options of a log, for the tests of its budget and its queues. */
public record FakeLimits(
    String logId, int maxInFlightAppends, long maxInFlightBytes, long appendTimeoutNanos)
    implements CallBudget.Limits, AppendGate.Log {
  /** Has no limits, and a timeout of 30 seconds. */
  public static final FakeLimits DEFAULT =
      new FakeLimits("orders", Integer.MAX_VALUE, Long.MAX_VALUE, 30_000_000_000L);
}
