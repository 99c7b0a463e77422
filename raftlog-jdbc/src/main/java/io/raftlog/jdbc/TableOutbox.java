package io.raftlog.jdbc;

import io.raftlog.AccessRefusedException;
import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.ConsumerStatus;
import io.raftlog.Failure;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.OnTrimmed;
import io.raftlog.RetryLaterException;
import io.raftlog.StartAt;
import io.raftlog.SubscriptionFencedException;
import io.raftlog.UnfitInstanceException;
import io.raftlog.internal.shared.ConsumerInternals;
import io.raftlog.internal.shared.ModuleThreads;
import io.raftlog.internal.shared.Printable;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link Outbox}: inserts messages into the outbox table, and runs the {@link Relay}
 * that copies them to the log. All instances join a consumer group, and only the instance that owns
 * the group's single slice runs its relay.
 */
final class TableOutbox implements Outbox {
  private static final Logger LOG = LoggerFactory.getLogger(TableOutbox.class);

  private static final Instant MAX_DUE = Instant.parse("9999-12-31T23:59:59Z");
  private static final Duration STANDBY_CHECK = Duration.ofMillis(50);
  private static final Duration REJOIN_DELAY = Duration.ofSeconds(5);
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);

  private final Connections connections;
  private final Group group;
  private final OutboxOptions options;
  private final OutboxTable table;
  private final BacklogProbe backlog;
  private final RelayProgress progress = new RelayProgress();
  private final Semaphore wakeUps = new Semaphore(0);
  private final CompletableFuture<Void> stopping = new CompletableFuture<>();
  private final Relay relay;
  private final OutboxMonitor monitor;
  private final Thread thread;
  private volatile ConsumerFeed feed;

  /**
   * Why this instance lacks the permission to join the outbox's consumer group, or an empty string.
   */
  private volatile String denial = "";

  private volatile String stopReason = "the outbox is closed on this instance";

  /** False until the tables are found, and again after a failure. Owned by the relay's thread. */
  private boolean hasFoundTables;

  TableOutbox(Connections connections, Group group, OutboxOptions options) {
    this.connections = connections;
    this.group = group;
    this.options = options;
    this.table = new OutboxTable(connections, group);
    this.backlog = new BacklogProbe(connections, table);
    this.relay = new Relay(connections, group, options.maxBatch(), progress, this::isOwner);
    this.feed = joinGroup();
    this.monitor = new OutboxMonitor(connections, group, options, () -> feed);
    this.thread = ModuleThreads.factory("raftlog-" + group.name()).newThread(this::run);
    thread.start();
    ModuleThreads.factory("raftlog-monitor-" + group.name())
        .newThread(() -> monitor.runUntil(stopping))
        .start();
  }

  private ConsumerFeed joinGroup() {
    ConsumeOptions election =
        ConsumeOptions.DEFAULT
            .withStart(StartAt.latest())
            .withOnTrimmed(OnTrimmed.EARLIEST)
            .withMaxBatch(ConsumeOptions.MAX_BATCH)
            .withLease(options.lease());
    ConsumerFeed joined =
        group.log().consumeBatches(group.name(), election, this::holdBackRetention);
    var unused = joined.subscribed().thenRun(() -> denial = "");
    var unusedEnd = joined.ended().whenComplete((ended, failure) -> feedEnded(failure));
    return joined;
  }

  private void feedEnded(@Nullable Throwable failure) {
    if (failure != null && Failure.of(failure).cause() instanceof AccessRefusedException denied) {
      denial =
          "the relay waits for permission to read log %s, and to subscribe and append as %s: %s"
              .formatted(group.logId(), group.name(), denied.getMessage());
    } else if (!isRemoval(failure)) {
      stop(failure);
    }
  }

  private static boolean isRemoval(@Nullable Throwable failure) {
    return failure != null && Failure.of(failure).cause() instanceof SubscriptionFencedException;
  }

  /**
   * Joins the group again after the consumer has ended. A removed group is created again
   * immediately, because it only elects the relay. A missing permission may be granted later.
   */
  private void rejoinGroup() throws InterruptedException {
    boolean isRemoved = feed.ended().handle((ended, failure) -> isRemoval(failure)).getNow(false);
    if (!Threads.awaitDone(stopping, isRemoved ? Duration.ZERO : REJOIN_DELAY)) {
      feed = joinGroup();
    }
  }

  @Override
  public UUID add(Connection connection, Message message) throws SQLException {
    return insert(connection, message, null);
  }

  @Override
  public UUID add(Connection connection, Message message, Instant due) throws SQLException {
    if (Objects.requireNonNull(due, "due must not be null").isAfter(MAX_DUE)) {
      throw new IllegalArgumentException(
          "the due time must be before the year 10000, but was " + due);
    }
    return insert(connection, message, due.isBefore(Instant.EPOCH) ? Instant.EPOCH : due);
  }

  private UUID insert(Connection connection, Message message, @Nullable Instant due)
      throws SQLException {
    if (connection.getAutoCommit()) {
      throw new IllegalStateException(
          "cannot add to %s, because the connection is in auto-commit mode; add the message inside a transaction"
              .formatted(group.name()));
    }
    ByteBuffer key = message.key();
    byte[] headers = StoredMessages.encodeHeaders(message);
    long size =
        (long) StoredMessages.EXTRA_BYTES
            + headers.length
            + message.payload().remaining()
            + (key == null ? 0 : key.remaining());
    if (size > options.maxMessageBytes()) {
      throw new IllegalArgumentException(
          "a message with its key and headers must be at most %d bytes, but was %d; if the log accepts more, set OutboxOptions.withMaxMessageBytes"
              .formatted(options.maxMessageBytes(), size));
    }
    return table.insert(
        connection,
        key == null ? null : StoredMessages.bytes(key),
        headers,
        StoredMessages.bytes(message.payload()),
        due);
  }

  /**
   * Handles the records of the outbox's consumer group, by waiting until the relay has deleted
   * their rows. The group's committed offset thus never passes a record whose row may still exist,
   * and retention keeps that record for the next relay to find.
   */
  private void holdBackRetention(List<LogRecord> records) throws InterruptedException {
    for (LogRecord record : records) {
      if (record.producerId().equals(group.name()) && !progress.awaitMarkBeyond(record.offset())) {
        if (stopping.isDone()) {
          // The next owner would continue a plain wait, although it can delete the rows
          // immediately.
          throw new UnfitInstanceException(stopReason, Problems.RETRY_DELAY, null);
        }
        throw Problems.blocked(
            "the outbox has not deleted its relayed rows yet. %s"
                .formatted(progress.problem())
                .strip());
      }
    }
  }

  private boolean isOwner() {
    return !stopping.isDone() && !feed.status().slices().isEmpty();
  }

  private void run() {
    try {
      while (!stopping.isDone()) {
        Threads.awaitDone(stopping, relayWhileOwner());
        if (feed.ended().isDone()) {
          rejoinGroup();
        }
      }
    } catch (InterruptedException | RuntimeException | Error e) {
      LOG.error("{} has stopped relaying", group, e);
      stop(e);
    } finally {
      feed.close();
      progress.finish(stopReason);
    }
  }

  /**
   * Relays rows until this instance no longer owns the outbox's consumer group or a step fails.
   * Returns how long to wait before trying again.
   */
  private Duration relayWhileOwner() throws InterruptedException {
    try {
      // Look up the tables even on an instance that is not relaying. add() needs their location,
      // and an instance that has lost its database connection must notice when the database is
      // back.
      if (!hasFoundTables) {
        connections.tables.refresh(connections);
        hasFoundTables = true;
      }
      boolean expectsRows = true;
      while (isOwner()) {
        wakeUps.drainPermits();
        boolean hasMore = relay.step(expectsRows);
        if (report(null)) {
          LOG.info("{} is relaying again", group);
        }
        long delayNanos = Relay.pollDelay(options.pollInterval(), relay.pollCost()).toNanos();
        expectsRows = hasMore || wakeUps.tryAcquire(delayNanos, TimeUnit.NANOSECONDS);
      }
      report(monitor.problem());
      return STANDBY_CHECK;
    } catch (Relay.TakeOverAgain e) {
      LOG.debug("{} starts over: {}", group, Printable.of(e.getMessage()));
      return STANDBY_CHECK;
    } catch (SQLException | RuntimeException | OutOfMemoryError e) {
      hasFoundTables = false;
      RetryLaterException problem = connections.reachability.problem(e);
      if (report(problem) && isOwner()) {
        LOG.warn("{} cannot relay and keeps trying: {}", group, Printable.of(problem.getMessage()));
      }
      return problem.delay();
    } finally {
      relay.reset();
    }
  }

  /**
   * Reports or clears a problem, in this outbox's status and in the consumer status that all
   * members see. Returns whether the status changed.
   */
  private boolean report(@Nullable RetryLaterException problem) {
    boolean hasChanged = progress.finish(problem == null ? "" : Problems.describe(problem));
    if (hasChanged || problem != null) {
      ConsumerInternals.of(feed).setProblem(problem);
    }
    return hasChanged;
  }

  @Override
  public void wake() {
    if (wakeUps.availablePermits() == 0) {
      wakeUps.release();
    }
  }

  @Override
  public OutboxStatus status() {
    BacklogProbe.Reading reading = backlog.read();
    String problem = relayProblem();
    return new OutboxStatus(
        isOwner(),
        progress.relayed.get(),
        reading.backlog().rows(),
        reading.backlog().oldestAge(),
        problem.isEmpty() ? reading.problem() : problem,
        progress.warning);
  }

  private String relayProblem() {
    if (stopping.isDone()) {
      return stopReason;
    }
    if (!denial.isEmpty()) {
      return denial;
    }
    if (group.log().status().leader().isEmpty()) {
      return "log %s has no reachable leader; rows wait until a majority of its members is available"
          .formatted(group.logId());
    }
    if (group.isPaused()) {
      return "the relay is paused; run `%s`".formatted(group.resumeCommand());
    }
    ConsumerStatus election = feed.status();
    return election.slices().isEmpty() && election.state() == ConsumerStatus.State.BLOCKED
        ? election.problem()
        : progress.problem();
  }

  private void stop(@Nullable Throwable failure) {
    if (failure != null) {
      stopReason =
          "the relay has stopped on this instance: %s".formatted(Problems.describe(failure));
    }
    stopping.complete(null);
    wake();
  }

  @Override
  public void close() {
    stop(null);
    try {
      thread.join(CLOSE_WAIT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      feed.close();
    }
  }
}
