package io.raftlog.spring.internal;

import java.util.Set;
import java.util.function.Consumer;

/** Describes the outbox for health and metrics, without depending on spring-jdbc. Thread-safe. */
public interface OutboxReports {
  /**
   * The outbox of one log, as this instance sees it.
   *
   * @param relaying whether this instance is the relay
   * @param relayed the number of messages that this instance has relayed
   * @param backlog the number of due rows
   * @param oldestAgeMillis how long the oldest due row has been waiting
   * @param problem why the relay is blocked, or an empty string
   */
  record Report(
      boolean relaying, long relayed, long backlog, long oldestAgeMillis, String problem) {}

  /** {@return the consumer group of the outbox's relays, such as {@code outbox/shop}} */
  String subscription();

  /** {@return the ids of the logs that the outbox writes to} */
  Set<String> logs();

  /**
   * Describes the outbox of a log. Waits at most a second for the database.
   *
   * @param logId the id of the log
   * @return a snapshot
   */
  Report report(String logId);

  /**
   * {@return a problem or warning about the outbox as a whole, or an empty string} For example, the
   * outbox table cannot be searched, or has overdue rows of an outbox name that this application
   * does not relay.
   */
  String problem();

  /**
   * Passes {@link #logs} to an action, now and after each change. The calls do not overlap.
   *
   * @param action must not block
   */
  void watchLogs(Consumer<Set<String>> action);
}
