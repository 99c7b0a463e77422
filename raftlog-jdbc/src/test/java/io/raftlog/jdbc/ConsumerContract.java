package io.raftlog.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.Batch;
import io.raftlog.Consistency;
import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.ConsumerStatus;
import io.raftlog.RaftLog;
import io.raftlog.RetryLaterException;
import io.raftlog.StartAt;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The behavior of a transactional consumer on every supported database. */
abstract class ConsumerContract extends DatabaseFixture {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldApplyEachRecordOnceAcrossSliceCountsAndBackwardSeeks(boolean onClient) {
    useClientIf(onClient);
    int end = 0;
    for (int slices : new int[] {4, 7, 4}) {
      append(items(end, end + 30));
      end += 30;
      ConsumerFeed feed = startBilling(QUICK.withSlices(slices));
      assertBilled(items(0, end));
      stopBilling(feed);
      cluster.await(log.seek("billing", StartAt.earliest()));
    }
  }

  @Test
  void shouldBlockASecondSliceOwnerUntilTheFirstOwnerCommits() throws Exception {
    append("a", "b");
    Batch batch = captureBatch();
    FaultyPool secondPool = closeLater(new FaultyPool(url, 1));
    var second =
        Database.of(secondPool.dataSource())
            .transactional(
                log, "billing", QUICK, (connection, records) -> bill(connection, records.get(0)));

    db.transactional(
            log,
            "billing",
            QUICK,
            (connection, records) -> {
              bill(connection, records.get(0));
              assertThatThrownBy(() -> second.handle(batch))
                  .isInstanceOf(RetryLaterException.class)
                  .hasMessageContaining("holds the lock");
            })
        .handle(batch);
    second.handle(batch);

    assertThat(query("SELECT item FROM bills")).containsExactly("a");
  }

  @Test
  void shouldRedeliverNothingInOtherSlicesWhenSkippingAPostponedRecord() throws Exception {
    append(items(0, 20));
    ConsumerFeed feed =
        db.consume(
            log,
            "billing",
            QUICK.withSlices(4),
            (connection, record) -> {
              if (record.offset() == 0 || record.offset() == 20) {
                throw new RetryLaterException("postponed " + record.offset(), Duration.ofHours(1));
              }
              bill(connection, record);
            });
    awaitBlocked(feed, "postponed 0");
    cluster.await(log.skip("billing", 0));
    assertBilled(items(1, 20));
    cluster.await(() -> feed.status().problem().isEmpty());
    append(items(20, 40));
    awaitBlocked(feed, "postponed 20");
    cluster.await(() -> query("SELECT item FROM bills").size() > 25);

    db.moveTo(log, "billing", 21);

    assertBilled(Stream.of(items(1, 40)).filter(item -> !item.equals("20")).toArray(String[]::new));
  }

  @Test
  void shouldDrainABacklogThatExceedsTheHandlersRateLimit() {
    append(items(0, 20));
    AtomicInteger permits = new AtomicInteger(9);

    db.consume(
        log,
        "billing",
        QUICK,
        (connection, record) -> {
          bill(connection, record);
          if (permits.decrementAndGet() < 0) {
            permits.set(6);
            throw new RetryLaterException("rate limit", Duration.ZERO);
          }
        });

    assertBilled(items(0, 20));
  }

  private Batch captureBatch() {
    CompletableFuture<Batch> batch = new CompletableFuture<>();
    log.consumeBatches(
        "billing",
        QUICK,
        records -> {
          batch.complete(Batch.of(records));
          throw new RetryLaterException("captured", Duration.ofHours(1));
        });
    return cluster.await(batch);
  }

  @Test
  void shouldApplyAReplayedDeadLetterOnlyInTheGroupThatFailed() {
    append("a", "bad", "c");
    ConsumerFeed feed =
        db.consume(
            log,
            "billing",
            ONE_ATTEMPT.withAttempts(2),
            (connection, record) -> {
              bill(connection, record);
              assertThat(record.offset()).isNotEqualTo(1);
            });
    assertBilled("a", "c");
    assertThat(deadLetters()).containsExactly("bad");
    cluster.await(() -> feed.status().problem().isEmpty());

    for (String group : List.of("billing", "shipping")) {
      cluster.await(
          log.append(
              "raftlog-replay-for-" + UUID.nameUUIDFromBytes(group.getBytes(UTF_8)),
              0,
              message("bad")));
    }
    assertBilled("a", "c", "bad");
    stopBilling(feed);
    append("d");
    startBilling(QUICK);

    assertBilled("a", "c", "bad", "d");
  }

  @Test
  void shouldContinueAfterSkippingARecordWhoseFailureCouldNotBeStored() {
    append("crashes");
    ConsumerFeed feed =
        db.consume(
            log,
            "billing",
            QUICK,
            (connection, record) -> {
              pool.isDown = true;
              throw new IllegalStateException("crash");
            });
    awaitPostponed(feed, "unavailable");
    stopBilling(feed);
    pool.isDown = false;

    cluster.await(log.skip("billing", 0));
    append("b");
    startBilling(QUICK);

    assertBilled("b");
  }

  @Test
  void shouldNotCountOutagesMissingTablesOrDeadlocksAsAttempts() throws Exception {
    Sql.update(admin, "DROP TABLE raftlog_position");
    pool.isDown = true;
    append("a");
    AtomicBoolean isFirst = new AtomicBoolean(true);
    ConsumerFeed feed =
        db.consume(
            log,
            "billing",
            ONE_ATTEMPT,
            (connection, record) -> {
              bill(connection, record);
              if (isFirst.getAndSet(false)) {
                throw new IllegalStateException(new SQLException("deadlock", "40P01"));
              }
            });
    awaitPostponed(feed, "unavailable");
    pool.isDown = false;
    awaitPostponed(feed, "createTables");

    db.createTables();

    assertBilled("a");
    assertThat(feed.status().failures()).isZero();
  }

  @Test
  void shouldAdviseSkippingARecordThatKeepsFailingLikeALostConnection() {
    append("a", "corrupt", "b");
    ConsumerFeed feed =
        db.consume(
            log,
            "billing",
            ONE_ATTEMPT.withSlices(1),
            (connection, record) -> {
              if (text(record).equals("corrupt")) {
                throw new SQLException("cannot read the stream", "58030");
              }
              bill(connection, record);
            });

    awaitPostponed(feed, "skip offset 1");
    assertThat(feed.status().problem())
        .contains("own statements succeed")
        .doesNotContain("unavailable");
    cluster.await(log.skip("billing", 1));

    assertBilled("a", "b");
    assertThat(deadLetters()).isEmpty();
  }

  @Test
  void shouldDeliverRecordsSinglyAfterTheirBatchHasDeadlocked() {
    append("a", "b", "c");

    db.consumeBatches(
        log,
        "billing",
        ONE_ATTEMPT,
        (connection, records) -> {
          if (records.size() > 1) {
            throw new SQLException("deadlock", "40P01");
          }
          bill(connection, records.get(0));
        });

    assertBilled("a", "b", "c");
  }

  @Test
  void shouldWaitForAMigrationAndAllowASkip() throws Exception {
    Sql.update(admin, "ALTER TABLE bills RENAME TO old_bills");
    append("skipped", "b");
    ConsumerFeed feed = startBilling(ONE_ATTEMPT);
    awaitBlocked(feed, "for a migration");
    cluster.await(log.skip("billing", 0));
    awaitPostponed(feed, "offset 1");

    Sql.update(admin, "ALTER TABLE old_bills RENAME TO bills");

    assertBilled("b");
    assertThat(deadLetters()).isEmpty();
  }

  @Test
  void shouldStoreItsOffsetsInItsOwnSchemaIfTheHandlerSelectsAnother() throws Exception {
    String tenant = createTenant();
    for (String item : List.of("a", "b")) {
      append(item);
      ConsumerFeed feed =
          db.consume(
              log,
              "billing",
              ONE_ATTEMPT,
              (connection, record) -> {
                connection.setSchema(tenant);
                bill(connection, record);
              });
      assertBilled();
      stopBilling(feed);
    }

    assertThat(query("SELECT item FROM \"%s\".bills".formatted(tenant))).containsExactly("a", "b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"08006", "XX000"})
  void shouldNotRedeliverOrDeadLetterACommitWhoseResponseWasLost(String state) {
    AtomicBoolean losesResponse = new AtomicBoolean();
    pool.hook =
        (call, physical) -> {
          if (call.equals("commit") && losesResponse.getAndSet(false)) {
            physical.commit();
            throw new SQLException("no response", state);
          }
        };
    append("a");

    db.consume(
        log,
        "billing",
        ONE_ATTEMPT,
        (connection, record) -> {
          bill(connection, record);
          losesResponse.set(true);
        });

    assertBilled("a");
    assertThat(deadLetters()).isEmpty();
  }

  @Test
  void shouldKeepAHandlerFromEndingItsTransaction() {
    append("a");
    AtomicReference<Connection> leaked = new AtomicReference<>();
    db.consume(
        log,
        "billing",
        ONE_ATTEMPT,
        (connection, record) -> {
          leaked.set(connection);
          bill(connection, record);
          try (Statement statement = connection.createStatement()) {
            List<AutoCloseable> endings =
                List.of(
                    connection::commit,
                    connection::rollback,
                    connection,
                    () -> connection.setAutoCommit(true),
                    connection.unwrap(Connection.class)::commit,
                    connection.getMetaData().getConnection()::commit,
                    statement.executeQuery("SELECT 1").getStatement().getConnection()::commit,
                    () -> statement.execute(" commit;"));
            endings.forEach(
                ending -> assertThatThrownBy(ending::close).hasMessageContaining("must not end"));
          }
          Savepoint savepoint = connection.setSavepoint();
          bill(connection, record);
          connection.rollback(savepoint);
        });

    assertBilled("a");
    assertThatThrownBy(() -> leaked.get().prepareStatement("SELECT 1"))
        .hasMessageContaining("has ended");
  }

  @Test
  void shouldRetryIfAHandlerRollsBackTheDriversConnection() {
    append("a", "b");
    AtomicBoolean isFirst = new AtomicBoolean(true);

    db.consume(
        log,
        "billing",
        QUICK,
        (connection, record) -> {
          bill(connection, record);
          if (isFirst.getAndSet(false)) {
            connection.unwrap(admin.getClass()).rollback();
          }
        });

    assertBilled("a", "b");
  }

  @Test
  void shouldRollBackATimedOutHandlerButNotCountAWaitForThePool() throws Exception {
    CompletableFuture<Void> release = new CompletableFuture<>();
    closeLater(() -> release.complete(null));
    ConsumerFeed feed =
        db.consume(
            log,
            "billing",
            ONE_ATTEMPT.withHandlerTimeout(Duration.ofMillis(1_250)),
            (connection, record) -> {
              bill(connection, record);
              if (text(record).equals("hangs")) {
                release.join(); // ignores the interrupt
              }
            });
    append("a");
    assertBilled("a");
    pool.free.acquire();
    append("hangs");
    awaitPostponed(feed, "did not provide a connection");

    pool.free.release(2);
    cluster.awaitAsserted(() -> assertThat(deadLetters()).containsExactly("hangs"));
    stopBilling(feed);
    append("b");
    startBilling(QUICK);
    assertBilled("a", "b");
    release.complete(null);
    cluster.await(() -> pool.free.availablePermits() == 2);

    assertBilled("a", "b");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldBlockAfterADatabaseRestoreUntilTheAdvisedSeek(boolean onClient) throws Exception {
    useClientIf(onClient);
    ConsumerFeed feed = loseSecondBill();
    append("c");
    awaitBlocked(feed, "raftlog subscriptions seek orders billing 1");

    cluster.await(log.seek("billing", StartAt.offset(1)));

    assertBilled("a", "b", "c");
  }

  @Test
  void shouldWarnIfTheMissedRecordsWereTrimmed() throws Exception {
    stopBilling(loseSecondBill());
    cluster.await(log.trimBefore(2));
    append("c");

    ConsumerFeed feed = startUntracked(QUICK);

    assertBilled("a", "c");
    awaitWarning(feed, "trimmed offsets 1 to 1");
  }

  @Test
  void shouldNotWarnIfOnlyOtherSlicesRecordsWereTrimmed() {
    append("0");
    ConsumerFeed feed = startUntracked(QUICK.withSlices(4));
    assertBilled("0");
    stopBilling(feed);
    cluster.await(log.trimBefore(1));
    append(items(1, 20));

    feed = startUntracked(QUICK.withSlices(4));

    assertBilled(items(0, 20));
    assertThat(feed.status().problem()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldBlockARunningConsumerThatLosesItsFirstRecord(boolean duringAttempt) throws Exception {
    ConsumerFeed feed = loseFirstBill(duringAttempt);
    append("b");
    awaitBlocked(feed, "seek orders billing 0");

    cluster.await(log.seek("billing", StartAt.offset(0)));

    assertBilled("a", "b");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldWarnARestartedConsumerThatHasLostItsFirstRecord(boolean duringAttempt)
      throws Exception {
    stopBilling(loseFirstBill(duringAttempt));
    useClientIf(true);
    cluster.await(log.endOffset(Consistency.LINEARIZABLE));
    append("b");

    ConsumerFeed feed = startUntracked(QUICK.withStart(StartAt.latest()));

    assertBilled("b");
    awaitWarning(feed, "starts at offset 1");
  }

  private ConsumerFeed loseFirstBill(boolean duringAttempt) throws Exception {
    AtomicBoolean isSaved = new AtomicBoolean();
    ConsumerFeed feed =
        startUntracked(
            "billing",
            QUICK,
            (connection, record) -> {
              if (!isSaved.get()) {
                throw new RetryLaterException("no backup yet", Duration.ofMillis(1));
              }
              bill(connection, record);
            });
    if (duringAttempt) {
      append("a");
      awaitBlocked(feed, "no backup yet");
    }
    backUp();
    isSaved.set(true);
    if (!duringAttempt) {
      append("a");
    }
    assertBilled("a");
    restore();
    return feed;
  }

  @Test
  void shouldTakeOverFromAPlainConsumerInARollingUpdate() {
    ConsumerFeed plain = startPlainBilling(QUICK.withSlices(2));
    append(items(0, 10));
    assertBilled(items(0, 10));
    ConsumerFeed feed = startBilling(QUICK.withSlices(2));
    cluster.await(() -> feed.status().slices().size() == 1);
    for (int end : new int[] {20, 30}) {
      append(items(end - 10, end));
      assertBilled(items(0, end));
    }
    assertThat(query("SELECT failed FROM raftlog_position")).containsExactlyInAnyOrder("-1", "-2");

    stopBilling(plain);
    append(items(30, 40));

    assertBilled(items(0, 40));
  }

  @Test
  void shouldAdviseSkippingWhatAPlainConsumerAppliedInBetween() throws Exception {
    ConsumerFeed first = startUntracked(QUICK);
    append("a");
    assertBilled("a");
    stopBilling(first);
    ConsumerFeed plain = startPlainBilling(QUICK);
    append("b");
    assertBilled("a", "b");
    stopBilling(plain);

    ConsumerFeed feed = startUntracked(QUICK);
    append("c");

    awaitBlocked(feed, "if a non-transactional consumer has applied them");
    db.moveTo(log, "billing", 2);
    assertBilled("a", "b", "c");
  }

  @Test
  void shouldTakeOverFromAPlainConsumerWhileTheGroupIsPaused() {
    ConsumerFeed plain = startPlainBilling(QUICK.withSlices(2));
    append(items(0, 10));
    assertBilled(items(0, 10));
    cluster.await(log.pause("billing"));
    cluster.await(() -> plain.status().state() == ConsumerStatus.State.STANDBY);
    append(items(10, 20));

    startBilling(QUICK.withSlices(2));
    stopBilling(plain);
    cluster.await(log.resume("billing"));

    assertBilled(items(0, 20));
  }

  private ConsumerFeed startPlainBilling(ConsumeOptions options) {
    return log.consume(
        "billing",
        options,
        record -> {
          try (Connection connection = DriverManager.getConnection(url)) {
            bill(connection, record);
          }
        });
  }

  @Test
  void shouldStartAtTheLatestRecordWithoutAWarning() {
    append("old");
    ConsumerFeed feed = startUntracked(QUICK.withStart(StartAt.latest()));
    append("a");

    assertBilled("a");
    assertThat(feed.status().problem()).isEmpty();
  }

  @Test
  void shouldUseFourThreadsUnlessTheCountIsSet() {
    List<Integer> threads = new ArrayList<>();
    RaftLog observed =
        FaultyPool.proxy(
            RaftLog.class,
            (self, method, arguments) -> {
              if (method.getName().equals("consumeBatches")) {
                threads.add(((ConsumeOptions) arguments[1]).threads());
              }
              return method.invoke(log, arguments);
            });

    db.consume(observed, "default", QUICK, DatabaseFixture::bill);
    db.consume(observed, "explicit", QUICK.withThreads(16).withSlices(2), DatabaseFixture::bill);

    assertThat(threads).containsExactly(4, 16);
  }

  private void awaitWarning(ConsumerFeed feed, String text) {
    cluster.awaitAsserted(
        () -> assertThat(feed.status().problem()).startsWith("warning: ").contains(text));
    cluster.await(
        () -> cluster.log().consumers().stream().anyMatch(each -> each.problem().contains(text)));
  }

  private ConsumerFeed loseSecondBill() throws Exception {
    ConsumerFeed feed = startUntracked(QUICK.withAttempts(1).withDeadLetters("failed"));
    append("a");
    assertBilled("a");
    backUp();
    append("b");
    assertBilled("a", "b");
    restore();
    return feed;
  }

  @Test
  void shouldCreateALazyDataSourceThatNeedsALockOfTheCaller() throws Exception {
    ReentrantLock singletons = new ReentrantLock();
    AtomicBoolean isCreated = new AtomicBoolean();
    DataSource lazy =
        FaultyPool.proxy(
            DataSource.class,
            (self, method, arguments) -> {
              if (!isCreated.get()) {
                assertThat(singletons.tryLock()).as("gets the lock").isTrue();
                isCreated.set(true);
                singletons.unlock();
              }
              return pool.dataSource().getConnection();
            });

    singletons.lock();
    try {
      Database.of(lazy).createTables();
    } finally {
      singletons.unlock();
    }

    assertThat(isCreated).isTrue();
  }

  @Test
  void shouldNotCommitTheTransactionThatTheDataSourceBindsToTheCallersThread() throws Exception {
    Thread caller = Thread.currentThread();
    Connection open = transaction();
    Connection bound =
        FaultyPool.proxy(
            Connection.class,
            (self, method, arguments) ->
                method.getName().equals("close") ? null : method.invoke(open, arguments));
    Sql.update(open, "INSERT INTO bills VALUES ('rolled back')");
    AtomicReference<Thread> emptying = new AtomicReference<>();
    append("a");

    db =
        Database.of(
            FaultyPool.proxy(
                DataSource.class,
                (self, method, arguments) ->
                    Thread.currentThread().equals(caller)
                        ? bound
                        : pool.dataSource().getConnection()));
    db.createTables();
    startBilling(QUICK);
    cluster.await(() -> query("SELECT item FROM bills").contains("a"));
    db.moveTo(log, "billing", 1);
    db.rebuild(log, "billing", 1, connection -> emptying.set(Thread.currentThread()));

    open.rollback();
    assertBilled("a");
    assertThat(emptying).hasValue(caller);
  }

  @Test
  void shouldBlockAfterAForwardSeekAndFollowMoveToInBothDirections() throws Exception {
    append("before the start", "a");
    ConsumerFeed feed = startUntracked(QUICK.withStart(StartAt.offset(1)));
    assertBilled("a");
    stopBilling(feed);
    append("b", "c");
    cluster.await(log.seek("billing", StartAt.offset(3)));
    awaitBlocked(startBilling(QUICK), "moveTo");

    db.moveTo(log, "billing", 3);
    assertBilled("a", "c");
    db.moveTo(log, "billing", 2);
    assertBilled("a", "c", "b", "c");

    assertThatThrownBy(() -> db.moveTo(log, "billing", 5)).hasMessageContaining("from 0 to 4");
    assertThatThrownBy(() -> db.moveTo(log, "typo", 0))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldBlockOnARecreatedLogUntilMoveToIsCalled(boolean onClient) throws Exception {
    append("a", "b");
    startBilling(QUICK);
    assertBilled("a", "b");
    startCluster(1);
    useClientIf(onClient);
    append("c");
    ConsumerFeed feed = startBilling(ONE_ATTEMPT);
    awaitBlocked(feed, "moveTo");
    stopBilling(feed);
    cluster.await(log.removeSubscription("billing"));

    db.moveTo(log, "billing", 0);

    startBilling(QUICK.withSlices(2).withStart(StartAt.latest()));
    assertBilled("a", "b", "c");
  }
}
