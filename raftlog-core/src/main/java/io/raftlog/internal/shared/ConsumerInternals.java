package io.raftlog.internal.shared;

import io.raftlog.ConsumerFeed;
import io.raftlog.ConsumerStatus;
import io.raftlog.ConsumerStatus.OutboxBacklog;
import io.raftlog.RetryLaterException;
import io.raftlog.UnfitInstanceException;
import org.jspecify.annotations.Nullable;

/** What raftlog's other modules need from a running consumer beyond the public API. Thread-safe. */
public interface ConsumerInternals {
  /** Returns the internals of a feed that raftlog has created. */
  static ConsumerInternals of(ConsumerFeed feed) {
    return (ConsumerInternals) feed;
  }

  /**
   * Reports a problem with work that this consumer does outside its handler, such as a task that
   * runs while it owns a slice. Until the problem is cleared, the consumer reports {@code BLOCKED}
   * with the exception's message, on every member. An {@link UnfitInstanceException} also moves the
   * slices to other instances, if at least one of them has not reported such an exception itself.
   * Handler calls continue.
   *
   * @param problem the current problem, or null to clear it. The exception's delay is ignored
   */
  void setProblem(@Nullable RetryLaterException problem);

  /**
   * Reports how many rows are waiting in the transactional outbox that this consumer's group relays
   * to the log. {@link ConsumerStatus#outboxBacklog} then shows the backlog on every member. Does
   * not block.
   *
   * @param backlog the latest count, or null if the backlog is unknown
   */
  void setOutboxBacklog(@Nullable OutboxBacklog backlog);
}
