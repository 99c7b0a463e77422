package io.raftlog.admin.internal.protocol;

import io.raftlog.DeadLetter;
import io.raftlog.internal.shared.deadletters.DeadLetterSource.Name;

/** Recognizes the subscriptions that raftlog's own modules create. */
public final class ReservedNames {
  private ReservedNames() {}

  /** Whether a subscription belongs to the relay of an outbox. */
  public static boolean isOutbox(String subscription) {
    return subscription.startsWith("outbox/");
  }

  /** Whether a subscription belongs to a Kafka connector. */
  public static boolean isConnector(String subscription) {
    return subscription.startsWith("connect/");
  }

  /**
   * Whether a subscription belongs to a consumer of the log's records. Returns false for those that
   * raftlog uses for bookkeeping: replay progress, a retention hold, or an outbox's relay.
   */
  public static boolean processesRecords(String subscription) {
    return !DeadLetter.isReplayBookmark(subscription)
        && !Name.WRITER.matches(subscription)
        && !isOutbox(subscription);
  }
}
