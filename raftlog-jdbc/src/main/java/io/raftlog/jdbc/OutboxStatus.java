package io.raftlog.jdbc;

import java.time.Duration;

/** The state of an {@link Outbox}, as one instance sees it. Immutable. */
public final class OutboxStatus {
  private final boolean isRelaying;
  private final long relayed;
  private final long backlog;
  private final Duration oldestAge;
  private final String problem;
  private final String warning;

  OutboxStatus(
      boolean isRelaying,
      long relayed,
      long backlog,
      Duration oldestAge,
      String problem,
      String warning) {
    this.isRelaying = isRelaying;
    this.relayed = relayed;
    this.backlog = backlog;
    this.oldestAge = oldestAge;
    this.problem = problem;
    this.warning = warning;
  }

  /** {@return whether this instance is the one that relays the outbox's rows to the log} */
  public boolean isRelaying() {
    return isRelaying;
  }

  /** {@return the number of messages that this instance has appended since it opened the outbox} */
  public long relayed() {
    return relayed;
  }

  /** {@return the number of committed rows that are due and still in the table} */
  public long backlog() {
    return backlog;
  }

  /** {@return how long the oldest due row has been waiting, or zero if no row is due} */
  public Duration oldestAge() {
    return oldestAge;
  }

  /** {@return why this instance cannot relay or cannot read the backlog, or an empty string} */
  public String problem() {
    return problem;
  }

  /**
   * {@return why this instance may have appended some messages twice, or an empty string} A warning
   * does not stop the relay, and remains until the outbox is opened again.
   */
  public String warning() {
    return warning;
  }

  @Override
  public String toString() {
    return "OutboxStatus[relaying=%s, relayed=%d, backlog=%d, oldestAge=%s, problem=%s, warning=%s]"
        .formatted(isRelaying, relayed, backlog, oldestAge, problem, warning);
  }
}
