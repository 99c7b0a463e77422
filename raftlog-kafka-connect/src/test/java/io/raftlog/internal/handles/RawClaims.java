package io.raftlog.internal.handles;

import io.raftlog.RaftLog;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.SubscriptionId;

/**
 * Claims a subscription with a hard-coded nonce, so that a test can detect changes to the stored
 * format.
 */
public final class RawClaims {
  private RawClaims() {}

  public static void create(RaftLog log, String subscription, long nonce, long offset) {
    ((NodeLog) log)
        .writes
        .append(new ControlRun.Claim(SubscriptionId.of(subscription), 0, nonce, offset))
        .join();
  }
}
