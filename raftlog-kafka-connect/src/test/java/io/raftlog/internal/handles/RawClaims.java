package io.raftlog.internal.handles;

import io.raftlog.RaftLog;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.SubscriptionId;

/** Writes a claim with a literal nonce, so that a test can pin the stored format. */
public final class RawClaims {
  private RawClaims() {}

  public static void create(RaftLog log, String subscription, long nonce, long offset) {
    ((NodeLog) log)
        .writes
        .append(new ControlRun.Claim(SubscriptionId.of(subscription), 0, nonce, offset))
        .join();
  }
}
