package io.raftlog.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.Batch;
import io.raftlog.ConsumeHandler;
import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.LogRecord;
import io.raftlog.RetryLaterException;
import io.raftlog.StartAt;
import io.raftlog.internal.shared.ExternalStore;
import io.raftlog.internal.shared.HiddenOptions;
import io.raftlog.internal.shared.StoreBatch;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how a transactional consumer detects that its database has lost commits, for example after
 * a restore. Detection relies on the confirmed offsets that the log stores for the group.
 */
abstract class LostCommitsContract extends DatabaseFixture {
  private static final ConsumeOptions SLICED = QUICK.withSlices(4);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldBlockARunningConsumerUntilTheAdvisedSeek(boolean onClient) throws Exception {
    useClientIf(onClient);
    ConsumerFeed feed = startBilling(QUICK);
    appendAndAwait(0, 1);
    backUp();
    appendAndAwait(1, 2);
    restore();
    append("2");

    followAdvice(feed);

    assertBilled(items(0, 3));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldAdviseASeekThatAlsoCoversTheLossOfAnIdleSlice(boolean onClient) throws Exception {
    useClientIf(onClient);
    ConsumerFeed feed = startBilling(QUICK.withSlices(2));
    appendAndAwait(0, 10);
    backUp();
    appendAndAwait(10, 13);
    restore();
    // Only slice 1 gets a batch. Its row is at offset 10, but the row of slice 0 is at offset 9.
    append("13");

    followAdvice(feed);

    assertBilled(items(0, 14));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 20})
  void shouldBlockARestartedConsumerThatIsIdle(int recordsInBackup) throws Exception {
    ConsumerFeed feed = startBilling(SLICED);
    if (recordsInBackup > 0) {
      appendAndAwait(0, recordsInBackup);
    }
    backUp();
    appendAndAwait(recordsInBackup, 40);
    stopBilling(feed);
    restore();

    feed = startBilling(SLICED);
    followAdvice(feed);

    assertBilled(items(0, 40));
    assertThat(feed.status().problem()).isEmpty();
  }

  @Test
  void shouldNotAdviseApplyingTheRecordsBeforeALateStart() throws Exception {
    append(items(0, 10));
    backUp();
    ConsumerFeed feed = startBilling(SLICED.withStart(StartAt.latest()));
    cluster.await(feed.subscribed());
    append(items(10, 20));
    assertBilled(items(10, 20));
    restore();
    append("20");

    awaitBlocked(feed, "with the offset at which the group began");
    assertThat(feed.status().problem()).doesNotContain("subscriptions seek");
    db.moveTo(log, "billing", 10);

    assertBilled(items(10, 21));
  }

  @Test
  void shouldContinueIfTheTablesAreEmptiedBeforeAnythingIsConfirmed() throws Exception {
    ConsumerFeed feed =
        db.consume(
            log,
            "billing",
            ONE_ATTEMPT,
            (connection, record) -> {
              throw new IllegalStateException("a bad record");
            });
    append("bad"); // The log stores the database's id before it delivers a record.
    assertBilled();
    stopBilling(feed);
    Sql.update(admin, "DELETE FROM raftlog_mark");
    Sql.update(admin, "DELETE FROM raftlog_position");

    startBilling(QUICK);

    appendAndAwait(0, 10);
  }

  @Test
  void shouldRejectALateCallFromBeforeABackwardSeek() throws Exception {
    ConsumeOptions options = QUICK.withMaxBatch(1);
    ConsumeHandler<List<LogRecord>> billing =
        db.transactional(
            log, "billing", options, (connection, batch) -> bill(connection, batch.get(0)));
    CompletableFuture<List<LogRecord>> late = new CompletableFuture<>();
    append(items(0, 3));
    ConsumerFeed feed =
        log.consumeBatches(
            "billing",
            HiddenOptions.withStore(options, (ExternalStore) billing),
            batch -> {
              if (text(batch.get(0)).equals("0")) {
                billing.handle(batch);
              } else if (text(batch.get(0)).equals("2")) {
                late.complete(batch);
              }
            });
    cluster.await(late);
    stopBilling(feed);
    cluster.await(log.seek("billing", StartAt.offset(1)));

    assertThatThrownBy(() -> billing.handle(withConfirmed(late.join(), 1)))
        .isInstanceOf(RetryLaterException.class);

    startBilling(options);
    assertBilled(items(0, 3));
  }

  /**
   * Returns a view of the batch whose confirmed offset is {@code offset}, as if the records between
   * that offset and the batch had been skipped.
   */
  private static Batch withConfirmed(List<LogRecord> batch, long offset) {
    return (Batch)
        Proxy.newProxyInstance(
            Batch.class.getClassLoader(),
            new Class<?>[] {StoreBatch.class},
            (proxy, method, arguments) ->
                method.getName().equals("confirmed")
                    ? OptionalLong.of(offset)
                    : method.invoke(batch, arguments));
  }

  @Test
  void shouldBlockIfTheLossPrecedesASliceCountChange() throws Exception {
    ConsumerFeed feed = startBilling(SLICED);
    appendAndAwait(0, 20);
    backUp();
    appendAndAwait(20, 40);
    stopBilling(feed);
    feed = startBilling(QUICK.withSlices(7));
    awaitSlices(feed, 7);
    restore();
    append(items(40, 60));

    followAdvice(feed);

    assertBilled(items(0, 60));
  }

  @Test
  void shouldRedeliverNothingWhenMoveToAcceptsTheLossOfTrimmedRecords() throws Exception {
    ConsumerFeed feed = startBilling(QUICK.withSlices(2));
    appendAndAwait(0, 20);
    stopBilling(feed);
    Sql.update(admin, "UPDATE raftlog_position SET next = 5 WHERE slices = 2 AND slice = 0");
    cluster.await(log.trimBefore(10));
    String lostInLog =
        cluster.records().stream()
            .filter(record -> Batch.sliceOf(record, 2) == 0)
            .map(record -> "'" + text(record) + "'")
            .collect(Collectors.joining(","));
    Sql.update(admin, "DELETE FROM bills WHERE item IN (%s)".formatted(lostInLog));
    awaitBlocked(startBilling(QUICK.withSlices(2)), "moveTo(log, \"billing\", 10)");

    db.moveTo(log, "billing", 10);

    assertBilled(items(0, 20));
  }

  @Test
  void shouldNotWarnAfterALateStartADeadLetterATrimOrAForwardSeek() {
    append("before the start");
    ConsumeOptions options = ONE_ATTEMPT.withSlices(4).withStart(StartAt.latest());
    ConsumerFeed feed =
        db.consume(
            log,
            "billing",
            options,
            (connection, record) -> {
              throw new IllegalStateException("a bad record");
            });
    append("bad");
    assertBilled();
    stopBilling(feed);
    append("skipped");
    cluster.await(log.seek("billing", StartAt.offset(3)));
    cluster.await(log.trimBefore(2));

    feed = startBilling(options);
    appendAndAwait(0, 20);

    assertThat(feed.status().problem()).isEmpty();
  }

  @Test
  void shouldAssignNoSlicesToAConsumerWithAnotherDatabase() throws Exception {
    ConsumerFeed first = startBilling(SLICED);
    appendAndAwait(0, 10);
    Database other = Database.of(closeLater(new FaultyPool(createOtherDatabase(), 1)).dataSource());
    other.createTables();

    ConsumerFeed second =
        other.consume(
            cluster.addClient().log("orders"), "billing", SLICED, (connection, record) -> {});

    cluster.awaitAsserted(
        () -> assertThat(second.status().problem()).contains("the group belongs to database"));
    appendAndAwait(10, 30);
    awaitSlices(first, 4);
  }

  @Test
  void shouldContinueInAnEmptiedDatabaseAfterMoveTo() throws Exception {
    ConsumerFeed feed = startBilling(SLICED);
    appendAndAwait(0, 10);
    stopBilling(feed);
    Sql.update(admin, "DROP TABLE raftlog_outbox, raftlog_mark, raftlog_position");
    Sql.update(admin, "DELETE FROM bills");
    db.createTables();
    awaitBlocked(startBilling(SLICED), "moveTo");

    db.moveTo(log, "billing", 4);

    assertBilled(items(4, 10));
  }

  @Test
  void shouldDetectLostCommitsInAGroupThatWasCreatedWithoutConfirmedOffsets() throws Exception {
    ConsumerFeed feed = startUntracked(QUICK);
    appendAndAwait(0, 5);
    stopBilling(feed);
    backUp();
    feed = startBilling(QUICK);
    appendAndAwait(5, 10);
    stopBilling(feed);
    restore();

    followAdvice(startBilling(QUICK));

    assertBilled(items(0, 10));
  }

  private void appendAndAwait(int from, int to) {
    append(items(from, to));
    assertBilled(items(0, to));
  }

  private void awaitSlices(ConsumerFeed feed, int count) {
    cluster.await(() -> feed.status().slices().size() == count);
  }

  private void followAdvice(ConsumerFeed feed) {
    Matcher advice =
        Pattern.compile("raftlog subscriptions seek orders billing (\\d+) --yes").matcher("");
    awaitBlocked(feed, "has lost commits");
    cluster.await(() -> advice.reset(feed.status().problem()).find());
    cluster.await(log.seek("billing", StartAt.offset(Long.parseLong(advice.group(1)))));
  }
}
