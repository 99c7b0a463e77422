package io.raftlog.jdbc;

import io.raftlog.ConsumerFeed;
import io.raftlog.ConsumerStatus;
import io.raftlog.GroupStatus;
import io.raftlog.RetryLaterException;
import io.raftlog.internal.shared.ConsumerInternals;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts an outbox's rows periodically, publishes the counts to the members, and detects rows that
 * no instance is relaying to the log. It runs on its own thread on every instance, because the
 * counts matter most when the relay is paused, is stuck or reads another database. Any thread may
 * call {@link #problem}.
 *
 * <p>Each instance counts every five seconds. After a slow count, it waits for up to a minute. If
 * two databases use one outbox name, the instances whose rows are not relayed report a problem
 * after about 15 seconds with the default options.
 */
final class OutboxMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(OutboxMonitor.class);

  private static final Duration FIRST_DELAY = Duration.ofSeconds(1);
  private static final long MIN_DELAY_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long MAX_DELAY_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * The delay between two counts is this many times the duration of the last count, within the
   * minimum and maximum delay. Counting therefore normally runs at most about 1% of the time.
   */
  private static final int DELAY_FACTOR = 100;

  private final Connections connections;
  private final Group group;
  private final OutboxTable table;
  private final Supplier<ConsumerFeed> feed;

  /**
   * The longest time that a healthy relay leaves a due row waiting, including the time for a
   * failover to another instance.
   */
  private final Duration maxWait;

  private long countNanos;
  private long lastMark = OutboxTable.NO_MARK;

  /**
   * The time from which a stall of the relay is measured. It is reset when the outbox's mark (the
   * stored log offset up to which rows were relayed and deleted) changes, when a count fails, and
   * while no other instance is expected to relay.
   */
  private long progressNanos = System.nanoTime();

  private volatile @Nullable RetryLaterException problem;

  OutboxMonitor(
      Connections connections, Group group, OutboxOptions options, Supplier<ConsumerFeed> feed) {
    this.connections = connections;
    this.group = group;
    this.table = new OutboxTable(connections, group);
    this.feed = feed;
    this.maxWait = Relay.MAX_POLL_DELAY.plus(options.pollInterval()).plus(options.lease());
  }

  /** Returns the problem that this instance should report while it is a standby, or null. */
  @Nullable RetryLaterException problem() {
    return problem;
  }

  void runUntil(Future<?> stopping) {
    try {
      for (Duration delay = FIRST_DELAY; !Threads.awaitDone(stopping, delay); delay = nextDelay()) {
        check();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private Duration nextDelay() {
    return Duration.ofNanos(
        Math.max(MIN_DELAY_NANOS, Math.min(countNanos * DELAY_FACTOR, MAX_DELAY_NANOS)));
  }

  private void check() {
    try {
      OutboxTable.Summary summary = connections.autoCommit(this::count);
      ConsumerInternals.of(feed.get()).setOutboxBacklog(summary.backlog());
      problem = findStall(summary);
    } catch (SQLException | RuntimeException | OutOfMemoryError e) {
      // Log only at DEBUG, because the relay and Outbox.status already report database failures.
      LOG.debug("{} cannot count its rows", group, e);
      ConsumerInternals.of(feed.get()).setOutboxBacklog(null);
      progressNanos = System.nanoTime();
      problem = null;
    }
  }

  private OutboxTable.Summary count(Connection connection) throws SQLException {
    long startNanos = System.nanoTime();
    try {
      return table.summary(connection);
    } finally {
      countNanos = System.nanoTime() - startNanos;
    }
  }

  /**
   * Returns a problem if rows are overdue and no relay has advanced the mark, which suggests that
   * the active relay reads another database. Comparing the instances' database ids would not be
   * enough: it would miss a copied database, which has the same id.
   */
  private @Nullable RetryLaterException findStall(OutboxTable.Summary summary) {
    long now = System.nanoTime();
    if (summary.mark() != lastMark || !expectsAnotherRelay()) {
      lastMark = summary.mark();
      progressNanos = now;
    }
    if (now - progressNanos < maxWait.toNanos()
        || summary.backlog().oldestAge().compareTo(maxWait) < 0) {
      return null;
    }
    return Problems.blocked(
        "rows are due in this instance's database, but no relay has taken any for over %d s. Check the log and the instance that relays. If both are healthy, that instance reads another database or schema; give each database or schema its own outbox name"
            .formatted(maxWait.toSeconds()));
  }

  /** Whether another instance should be relaying, as far as this instance knows. */
  private boolean expectsAnotherRelay() {
    return feed.get().status().slices().isEmpty()
        && group.log().status().leader().isPresent()
        && group.status().filter(GroupStatus::isPaused).isEmpty()
        && group.log().consumers().stream().noneMatch(this::isBlockedRelay);
  }

  private boolean isBlockedRelay(ConsumerStatus consumer) {
    return consumer.name().equals(group.name())
        && !consumer.slices().isEmpty()
        && consumer.state() == ConsumerStatus.State.BLOCKED;
  }
}
