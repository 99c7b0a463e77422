package io.raftlog.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.ConsumerStatus;
import io.raftlog.Header;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.StartAt;
import io.raftlog.internal.shared.LogReport;
import io.raftlog.junit.TestCluster;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The behavior of an outbox on every supported database. */
abstract class OutboxContract extends DatabaseFixture {
  @ParameterizedTest
  @ValueSource(strings = {"raftlog_failure, raftlog_gap", "raftlog_mark, raftlog_position"})
  void shouldCompleteTheTablesOfALaterSchemaAndRelayItsRows(String missing) throws SQLException {
    Connections connections = new Connections(pool.dataSource(), Database.DEFAULT_IDLE_TIMEOUT);
    new OutboxTable(connections, Group.ofOutbox(log, "shop", ""))
        .insert(admin, null, StoredMessages.encodeHeaders(message("a")), "a".getBytes(UTF_8), null);
    Sql.update(admin, "DROP TABLE " + missing);
    db = Database.of(poolWithEarlierSchema().dataSource());

    db.createTables();

    assertThat(query("SELECT log FROM raftlog_gap UNION SELECT log FROM raftlog_position"))
        .isEmpty();
    open();
    assertRelayed("a");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldRelayOnlyCommittedMessagesIncludingLateCommits(boolean onClient) throws Exception {
    useClientIf(onClient);
    Outbox outbox = open();
    Connection slow = transaction();
    outbox.add(slow, message("rolled back"));
    slow.rollback();
    outbox.add(slow, message("late"));
    commit(outbox, "a", "b");
    assertRelayed("a", "b");

    slow.commit();

    assertRelayed("a", "b", "late");
    assertThat(outbox.status().relayed()).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldKeepRelayingAfterItsGroupIsRemoved(boolean onClient) throws Exception {
    useClientIf(onClient);
    Outbox outbox = open();
    commit(outbox, "a");
    assertRelayed("a");

    cluster.await(log.removeSubscription("outbox/shop"));

    cluster.await(() -> !log.subscriptions().isEmpty());
    commit(outbox, "b");
    assertRelayed("a", "b");
  }

  @Test
  void shouldRelayAtMostMaxBatchRowsInOneAppend() throws Exception {
    Outbox outbox = closeLater(db.outbox(log, "shop", OutboxOptions.DEFAULT.withMaxBatch(2)));
    List<Long> batchEnds = new CopyOnWriteArrayList<>();
    pool.hook =
        (call, physical) -> {
          if (call.startsWith("DELETE")) {
            batchEnds.add(log.status().endOffset());
          }
        };

    commit(outbox, items(0, 5));

    assertRelayed(items(0, 5));
    cluster.awaitAsserted(() -> assertThat(batchEnds).containsSubsequence(2L, 4L, 5L));
  }

  @Test
  void shouldCountAPollAsSlowOnlyIfThePreviousPollWasSlowToo() throws Exception {
    Relay relay =
        new Relay(
            new Connections(pool.dataSource(), Database.DEFAULT_IDLE_TIMEOUT),
            Group.ofOutbox(log, "shop", ""),
            1,
            new RelayProgress(),
            () -> true);
    Duration latency = Duration.ofMillis(20);
    pool.hook =
        (call, physical) -> {
          if (call.startsWith("SELECT formation, mark, (")) {
            Thread.sleep(latency.toMillis());
          }
        };

    relay.step(false);
    assertThat(relay.pollCost()).isZero();

    relay.step(false);
    assertThat(relay.pollCost()).isGreaterThanOrEqualTo(latency);
  }

  @Test
  void shouldKeepKeyAndHeadersAndReplaceAForwardedId() throws Exception {
    Connection connection = transaction();
    String longName = "ä".repeat(127);
    UUID id =
        open()
            .add(
                connection,
                message("")
                    .withKey(new byte[0])
                    .withHeader(Outbox.ID_HEADER, new byte[1])
                    .withHeader(longName, "v".getBytes(UTF_8)));
    connection.commit();

    assertRelayed("");
    LogRecord record = cluster.records().get(0);
    assertThat(record.key()).isEqualTo(ByteBuffer.allocate(0));
    assertThat(record.headers())
        .containsExactly(
            new Header(longName, UTF_8.encode("v")),
            new Header(Outbox.ID_HEADER, UTF_8.encode(id.toString())));
  }

  /** Rows outlive an update of the library, so these literals must never change. */
  @Test
  void shouldKeepTheStoredFormatOfRowsAndTheIdHeader() throws Exception {
    byte[] headers = HexFormat.of().parseHex("02c3a400000002" + "00ff" + "016200000000");
    String id = "0193f0a1-b2c3-7d4e-8f50-a1b2c3d4e5f6";
    Message message = message("a").withHeader("ä", new byte[] {0, -1}).withHeader("b", new byte[0]);
    assertThat(StoredMessages.encodeHeaders(message)).isEqualTo(headers);
    Sql.update(
        admin,
        "INSERT INTO raftlog_outbox (id, log, name, headers, payload) VALUES (?, 'orders', 'shop', ?, ?)",
        UUID.fromString(id),
        headers,
        new byte[] {'a'});

    open();

    assertRelayed("a");
    LogRecord record = cluster.records().get(0);
    assertThat(record.producerId()).isEqualTo("outbox/shop");
    assertThat(record.headers())
        .isEqualTo(message.withHeader("raftlog-outbox-id", id.getBytes(UTF_8)).headers());
    assertThat(query("SELECT name || ' ' || mark FROM raftlog_mark WHERE log = 'orders'"))
        .containsExactly("outbox/shop 1");
  }

  @Test
  void shouldRelayADelayedMessageOnlyWhenItIsDue() throws Exception {
    Outbox outbox = open();
    Connection connection = transaction();
    Instant due = Instant.now().plusMillis(400);
    outbox.add(connection, message("tomorrow"), due.plus(Duration.ofDays(1)));
    outbox.add(connection, message("soon"), due);
    outbox.add(connection, message("overdue"), Instant.MIN);
    connection.commit();

    cluster.awaitAsserted(() -> assertThat(relayed()).containsExactly("overdue", "soon"));
    assertThat(cluster.records().get(1).timestamp()).isGreaterThanOrEqualTo(due.toEpochMilli());
    cluster.await(() -> outbox.status().backlog() == 0);
  }

  @Test
  void shouldRejectAutoCommitAndOnlyTheSizesThatTheLogRejects() throws Exception {
    Outbox outbox = open();
    Connection connection = transaction();
    int largest = OutboxOptions.DEFAULT.maxMessageBytes() - StoredMessages.EXTRA_BYTES;

    assertThatThrownBy(() -> outbox.add(admin, message("a")))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("auto-commit");
    assertThatThrownBy(() -> outbox.add(connection, Message.of(new byte[largest + 1])))
        .isInstanceOf(IllegalArgumentException.class);
    outbox.add(connection, Message.of(new byte[largest]));
    connection.commit();

    cluster.await(() -> log.status().endOffset() == 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldBlockTheRelayAndReportTheRowThatTheLogRejects(boolean onClient) throws Exception {
    useClientIf(onClient);
    Outbox outbox =
        closeLater(db.outbox(log, "shop", OutboxOptions.DEFAULT.withMaxMessageBytes(2 << 20)));
    Connection connection = transaction();
    outbox.add(connection, message("a"));
    UUID id = outbox.add(connection, Message.of(new byte[1 << 20]));
    outbox.add(connection, message("b"));
    connection.commit();
    awaitProblem(outbox, id.toString());
    assertThat(relayed()).containsExactly("a");

    Sql.update(admin, "DELETE FROM raftlog_outbox WHERE id = ?", id);

    assertRelayed("a", "b");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNotDuplicateRowsThatThePreviousRelayCouldNotDelete(boolean onClient) throws Exception {
    useClientIf(onClient);
    pool.hook =
        (call, physical) -> {
          if (call.startsWith("DELETE")) {
            throw new SQLException("connection reset", "08006");
          }
        };
    Outbox first = open();
    commit(first, items(0, 700));
    awaitProblem(first, "connection reset");
    cluster.await(
        () ->
            log.consumers().stream()
                .anyMatch(relay -> relay.state() == ConsumerStatus.State.BLOCKED));
    assertThat(cluster.log().subscriptions().get(0).position()).as("holds back retention").isZero();

    closeLater(Database.of(closeLater(new FaultyPool(url, 1)).dataSource()).outbox(log, "shop"));
    first.close();

    assertRelayed(items(0, 700));
    cluster.await(() -> cluster.log().subscriptions().get(0).position() == 700);
  }

  @Test
  void shouldNotDuplicateMessagesAfterADatabaseRestore() throws Exception {
    Outbox outbox = relayAfterBackup();

    restore();
    commit(outbox, "c");

    assertRelayed("a", "b", "lost", "c");
    assertThat(outbox.status().warning()).isEmpty();
  }

  @Test
  void shouldBlockAfterARestoreAndATrimUntilMoveToResendsTheRowWithItsId() throws Exception {
    Outbox outbox = relayAfterBackup();
    LogRecord original = cluster.records().get(1);
    cluster.await(log.trimBefore(2));

    restore();

    awaitProblem(outbox, "moveTo(log, \"outbox/shop\", 2)");
    assertThat(outbox.status().problem()).contains("trimmed offsets 1 to 1");
    assertThat(relayed()).containsExactly("lost");
    db.moveTo(log, "shop", 2);
    assertRelayed("lost", "b");
    assertThat(cluster.records().get(1).headers()).isEqualTo(original.headers());
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void shouldRepeatNothingIfSomeOrAllRecordsOfRestoredRowsWereTrimmed(int start) throws Exception {
    Outbox outbox = open();
    commit(outbox, "a");
    assertRelayed("a");
    outbox.close();
    commit(outbox, "b", "c");
    backUp();
    outbox = open();
    assertRelayed("a", "b", "c");
    cluster.await(() -> cluster.log().subscriptions().get(0).position() == 3);
    outbox.close();
    cluster.await(log.trimBefore(start));
    restore();

    outbox = open();

    awaitProblem(outbox, "moveTo(log, \"outbox/shop\", %d)".formatted(start));
    assertThat(log.status().endOffset()).isEqualTo(3);
    Sql.update(admin, "DELETE FROM raftlog_outbox");
    db.moveTo(log, "shop", start);
    commit(outbox, "d");
    assertRelayed(start == 2 ? new String[] {"c", "d"} : new String[] {"d"});
  }

  @Test
  void shouldContinueAfterACrashIfOnlyOtherProducersRecordsWereTrimmed() throws Exception {
    Outbox first = open();
    commit(first, "a");
    assertRelayed("a");
    first.close();
    commit(first, "b");
    append("other");
    cluster.await(log.seek("outbox/shop", StartAt.offset(2)));
    cluster.await(log.trimBefore(2));
    pool.hook =
        (call, physical) -> {
          if (call.startsWith("DELETE")) {
            throw new SQLException("connection reset", "08006");
          }
        };
    Outbox second = open();
    awaitProblem(second, "connection reset");
    second.close();
    commit(second, "c");
    pool.hook = (call, physical) -> {};

    Outbox third = open();

    assertRelayed("b", "c");
    assertThat(third.status().warning()).isEmpty();
  }

  /**
   * Relays "a", "b" and "lost", and backs up the database while only "b" is in the outbox table.
   */
  private Outbox relayAfterBackup() throws Exception {
    Outbox outbox = open();
    commit(outbox, "a");
    assertRelayed("a");
    pool.free.acquire();
    commit(outbox, "b");
    backUp();
    pool.free.release();
    commit(outbox, "lost");
    assertRelayed("a", "b", "lost");
    return outbox;
  }

  @Test
  void shouldBlockOnARecreatedLogUntilMoveToIsCalled() throws Exception {
    Outbox old = open();
    commit(old, "a");
    assertRelayed("a");
    startCluster(1);
    awaitProblem(old, "has stopped");
    Outbox outbox = open();
    commit(outbox, "b");
    awaitProblem(outbox, "moveTo(log, \"outbox/shop\", 0)");
    assertThat(outbox.status().problem()).containsSubsequence("another cluster", "moveTo");
    cluster.awaitAsserted(
        () ->
            assertThat(log.consumers())
                .anyMatch(
                    relay ->
                        relay.state() == ConsumerStatus.State.BLOCKED
                            && relay.problem().contains("moveTo")));
    assertThat(relayed()).isEmpty();

    db.moveTo(log, "shop", 0);

    assertRelayed("b");
    cluster.await(() -> log.consumers().stream().allMatch(relay -> relay.problem().isEmpty()));
  }

  @Test
  void shouldInsertRowsIntoTheRelaySchemaRegardlessOfTheConnectionSchema() throws Exception {
    String tenant = createTenant();
    Connection connection = transaction();
    connection.setSchema(tenant);

    open().add(connection, message("a"));
    connection.commit();

    cluster.awaitAsserted(() -> assertThat(relayed()).containsExactly("a"));
  }

  @Test
  void shouldKeepItsSchemaIfThePoolKeepsATenantsSchema() throws Exception {
    String tenant = createTenant();
    try (Connection only = pool.dataSource().getConnection()) {
      only.setSchema(tenant);
      only.commit();
    }
    Connection connection = transaction();
    Outbox outbox = open();

    outbox.add(connection, message("a"));
    connection.commit();

    cluster.awaitAsserted(() -> assertThat(relayed()).containsExactly("a"));
    assertThat(query("SELECT name FROM \"%s\".raftlog_mark".formatted(tenant)))
        .containsExactly("database");
  }

  @Test
  void shouldRejectAConnectionToAnotherDatabase() throws Exception {
    FaultyPool other = closeLater(new FaultyPool(createOtherDatabase(), 1));
    Database.of(other.dataSource()).createTables();
    Connection connection = closeLater(other.dataSource().getConnection());
    Outbox outbox = open();

    assertThatThrownBy(() -> outbox.add(connection, message("a")))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("a database that the relay does not read");
  }

  @Test
  void shouldAcceptMessagesImmediatelyAfterTheTablesWereEmptied() throws Exception {
    Outbox outbox = open();
    commit(outbox, "a");
    assertRelayed("a");

    try (Connection only = pool.dataSource().getConnection()) {
      Sql.update(admin, "DELETE FROM raftlog_mark");
      outbox.add(only, message("b"));
      only.commit();
    }

    assertRelayed("a", "b");
  }

  @Test
  void shouldKeepTheRowsAndOffsetsOfClustersWithDifferentSuffixesApart() throws Exception {
    TestCluster other = closeLater(TestCluster.builder().nodes(1).log("orders").start());
    Database suffixed = db.withNameSuffix("#2");
    Outbox second = closeLater(suffixed.outbox(other.log(), "shop"));
    suffixed.consume(other.log(), "billing", DatabaseFixture::bill);
    startBilling(QUICK);

    commit(open(), "a");
    commit(second, "b");

    assertRelayed("a");
    assertThat(other.records()).extracting(LogRecord::producerId).containsExactly("outbox/shop");
    cluster.awaitAsserted(
        () -> assertThat(query("SELECT item FROM bills")).containsExactlyInAnyOrder("a", "b"));
    assertThat(query("SELECT name FROM raftlog_mark WHERE log = 'orders'"))
        .containsExactlyInAnyOrder("billing", "billing#2", "outbox/shop", "outbox/shop#2");
  }

  @Test
  void shouldReportTheBacklogWhileTheLogHasNoMajority() throws Exception {
    startCluster(2);
    log = cluster.node("n1").log("orders");
    Outbox outbox = open();
    commit(outbox, "a");
    assertRelayed("a");
    cluster.partition(cluster.node("n1"));
    commit(outbox, "b", "c");

    awaitProblem(outbox, "majority");
    cluster.await(() -> outbox.status().backlog() == 2);
    assertThat(outbox.status().oldestAge()).isPositive();
    cluster.heal();
    assertRelayed("a", "b", "c");
  }

  @Test
  void shouldWaitForTheDatabaseAndForTablesThatAreCreatedConcurrently() throws Exception {
    Sql.update(admin, "DROP TABLE raftlog_outbox, raftlog_mark, raftlog_position");
    pool.isDown = true;
    db = Database.of(pool.dataSource());
    Outbox outbox = open();
    awaitProblem(outbox, "unavailable");
    pool.isDown = false;
    awaitProblem(outbox, "createTables");

    Database other = Database.of(closeLater(new FaultyPool(url, 4)).dataSource());
    Callable<Boolean> create =
        () -> {
          other.createTables();
          return true;
        };
    ExecutorService threads = Executors.newCachedThreadPool();
    closeLater(threads::shutdown);
    threads.invokeAll(Collections.nCopies(4, create)).forEach(cluster::await);

    commit(outbox, "a");
    assertRelayed("a");
    cluster.await(() -> outbox.status().problem().isEmpty());
  }

  @Test
  void shouldRelayWithoutPollingWhenItIsWoken() throws Exception {
    Outbox outbox =
        closeLater(
            db.outbox(log, "shop", OutboxOptions.DEFAULT.withPollInterval(Duration.ofHours(1))));
    for (int i = 0; i < 3; i++) {
      commit(outbox, items(i, i + 1));
      outbox.wake();
      assertRelayed(items(0, i + 1));
    }
  }

  @Test
  @Tag("slow")
  void shouldShowAClientsBacklogOnTheMembersWhileTheRelayIsPaused() throws Exception {
    useClientIf(true);
    cluster.await(log.subscription("outbox/shop")).close();
    cluster.await(log.pause("outbox/shop"));
    Outbox outbox = open();
    Connection connection = transaction();
    outbox.add(connection, message("a"));
    outbox.add(connection, message("b"));
    outbox.add(connection, message("tomorrow"), Instant.now().plus(Duration.ofDays(1)));
    Sql.update(connection, "UPDATE raftlog_outbox SET added = added - INTERVAL '1' HOUR");
    connection.commit();

    cluster.awaitAsserted(
        () ->
            assertThat(LogReport.outboxesOf(cluster.log().consumers()))
                .hasEntrySatisfying(
                    "outbox/shop",
                    backlog -> {
                      assertThat(backlog.dueRows()).isEqualTo(2);
                      assertThat(backlog.delayedRows()).isEqualTo(1);
                      assertThat(backlog.oldestAge()).hasHours(1);
                    }));

    pool.isDown = true;
    cluster.await(
        "an unknown backlog", () -> LogReport.outboxesOf(cluster.log().consumers()).isEmpty());
  }

  @Test
  @Tag("slow")
  void shouldReportRowsThatWaitBecauseTheRelayReadsAnotherDatabase() throws Exception {
    cluster =
        closeLater(
            TestCluster.builder().nodes(1).log("orders").timeout(Duration.ofSeconds(40)).start());
    log = cluster.log();
    Database other = Database.of(closeLater(new FaultyPool(createOtherDatabase(), 1)).dataSource());
    other.createTables();
    Outbox relay = closeLater(other.outbox(log, "shop"));
    cluster.await(() -> relay.status().isRelaying());
    useClientIf(true);
    Outbox standby = open();
    Outbox idleStandby = closeLater(other.outbox(log, "shop"));

    commit(standby, "a");

    awaitProblem(standby, "its own outbox name");
    assertThat(idleStandby.status().problem()).isEmpty();
    idleStandby.close();
    cluster.awaitAsserted(
        () ->
            assertThat(cluster.log().consumers())
                .anyMatch(
                    each ->
                        each.state() == ConsumerStatus.State.BLOCKED
                            && each.problem().contains("its own outbox name")));
    relay.close();
    assertRelayed("a");
    cluster.await(() -> standby.status().problem().isEmpty());
  }

  Outbox open() {
    return closeLater(db.outbox(log, "shop"));
  }

  void commit(Outbox outbox, String... items) throws SQLException {
    admin.setAutoCommit(false);
    for (String item : items) {
      outbox.add(admin, message(item));
    }
    admin.commit();
    admin.setAutoCommit(true);
  }

  private List<String> relayed() {
    return cluster.records().stream().map(DatabaseFixture::text).toList();
  }

  void assertRelayed(String... items) {
    cluster.await("an empty outbox", () -> query("SELECT id FROM raftlog_outbox").isEmpty());
    assertThat(relayed()).containsExactly(items);
  }

  void awaitProblem(Outbox outbox, String problem) {
    cluster.awaitAsserted(() -> assertThat(outbox.status().problem()).contains(problem));
  }
}
