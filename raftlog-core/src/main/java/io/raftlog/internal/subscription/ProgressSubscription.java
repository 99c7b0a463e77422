package io.raftlog.internal.subscription;

import java.util.concurrent.Flow;

/**
 * A subscription that reports how far it has delivered. A subscriber cannot derive this from its
 * records, because it does not see the internal records. Thread-safe.
 */
public interface ProgressSubscription extends Flow.Subscription {
  /** Reports the progress to {@code calls}: soon after this call, and after each later batch. */
  void reportTo(CatchUps calls);
}
