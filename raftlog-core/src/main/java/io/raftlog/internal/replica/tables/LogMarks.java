package io.raftlog.internal.replica.tables;

import io.raftlog.internal.format.entry.SubscriptionId;
import java.util.Map;

/**
 * The facts that a {@link PositionTable} stores about its whole log. Each fact is stored as an
 * internal subscription, so it reaches checkpoints and clients. Changed by the loop thread; any
 * thread may read.
 */
public final class LogMarks {
  private final Map<SubscriptionId, Subscribed> table;

  LogMarks(Map<SubscriptionId, Subscribed> table) {
    this.table = table;
  }

  /** Whether the log has ever had a seek. */
  public boolean hasSeeks() {
    return table.containsKey(SubscriptionId.SEEKS);
  }

  /** The index of the entry with the log's last seek, or 0 if it has had none. */
  public long lastSeekIndex() {
    Subscribed last = table.get(SubscriptionId.SEEKS);
    return last == null ? 0 : last.generation();
  }

  void setLastSeek(long index, long nonce) {
    table.put(SubscriptionId.SEEKS, new Subscribed(index, nonce, Long.MAX_VALUE));
  }

  /**
   * Whether a consumer has ever appended output records atomically with an offset commit. The mark
   * is part of the replicated table, so every build must compute it in the same way.
   */
  public boolean hasResults() {
    return table.containsKey(SubscriptionId.RESULTS);
  }

  void addResults(long index) {
    table.putIfAbsent(SubscriptionId.RESULTS, new Subscribed(index, 1, Long.MAX_VALUE));
  }

  /** Whether the log is marked as a decider's event store. */
  public boolean hasDecisions() {
    return table.containsKey(SubscriptionId.DECISIONS);
  }

  /** Whether the log is marked as a dead-letter log. */
  public boolean hasDeadLetters() {
    return table.containsKey(SubscriptionId.DEAD_LETTERS);
  }

  /** Whether the log has a state machine, and may therefore contain internal records. */
  public boolean hasMachine() {
    return table.containsKey(SubscriptionId.SNAPSHOT);
  }

  /**
   * Returns the highest offset to which the log may be trimmed without losing its state machine's
   * newest snapshot or the commands after it. Returns {@code Long.MAX_VALUE} if the log has no
   * state machine.
   */
  public long trimLimit() {
    Subscribed snapshot = table.get(SubscriptionId.SNAPSHOT);
    return snapshot == null ? Long.MAX_VALUE : snapshot.position();
  }

  /** Counts the marks that the limit on subscriptions leaves out. */
  int countUnlimited() {
    return (hasResults() ? 1 : 0) + (hasSeeks() ? 1 : 0);
  }
}
