package io.raftlog.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.LogOptions;
import io.raftlog.Retention;
import io.raftlog.StartAt;
import io.raftlog.junit.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that ordinary operation logs the warnings that an operator needs, and no misleading
 * warning.
 */
@Tag("slow")
@Isolated("replaces System.err, and lists all threads")
class WarningsTest extends DatabaseFixture {
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  @Override
  String createDatabase() {
    return "jdbc:h2:mem:" + UUID.randomUUID();
  }

  @Override
  String createOtherDatabase() {
    return createDatabase();
  }

  @BeforeEach
  void captureOutput() {
    PrintStream before = System.err;
    closeLater(() -> System.setErr(before));
    System.setErr(new PrintStream(output, true, UTF_8));
  }

  @Test
  void shouldAdviseAnAgeExceptForADeadLetterLog() {
    LogOptions needed = TestCluster.quickOptions().retention(Retention.NEEDED).build();
    cluster =
        closeLater(
            TestCluster.builder().nodes(1).log("orders", needed).log("failed", needed).start());
    log = cluster.log();
    ConsumerFeed audit = db.consume(cluster.log("failed"), "audit", DatabaseFixture::bill);
    db.consume(
        log,
        "billing",
        ONE_ATTEMPT,
        (connection, record) -> {
          throw new IllegalArgumentException("invalid");
        });

    append("a");

    cluster.await(() -> audit.status().handled() == 1);
    assertThat(output.toString(UTF_8).lines().filter(line -> line.contains("Retention.ofAge")))
        .singleElement()
        .asString()
        .contains("billing");
  }

  @ParameterizedTest
  @CsvSource({"true, false", "false, true"})
  void shouldWarnOnceForEachSeekThatSkipsAppliedRecords(boolean isTracked, boolean onClient)
      throws Exception {
    useClientIf(onClient);
    append(items(0, 10));
    startBilling(QUICK.withSlices(2), isTracked);
    assertBilled(items(0, 10));
    Sql.update(admin, "DELETE FROM bills");
    db.moveTo(log, "billing", 0);
    assertBilled(items(0, 10));
    assertThat(output.toString(UTF_8)).doesNotContain("was rewound");

    for (int seeks = 1; seeks <= 2; seeks++) {
      cluster.await(log.seek("billing", StartAt.earliest()));
      assertBilled(items(0, 10));

      assertThat(output.toString(UTF_8).lines().filter(line -> line.contains("was rewound")))
          .hasSize(seeks)
          .allSatisfy(
              line -> assertThat(line).contains("WARN", "skips", "Rebuilding a projection"));
    }
  }

  @Test
  void shouldNotReportAForwardMoveAsARewind() throws Exception {
    append(items(0, 6));
    ConsumerFeed feed =
        db.consume(
            log,
            "billing",
            QUICK.withSlices(2),
            (connection, record) -> {
              if (record.offset() == 0) {
                throw new IllegalArgumentException("invalid");
              }
              bill(connection, record);
            });
    cluster.await(
        () -> feed.status().failures() > 0 && query("SELECT item FROM bills").size() == 3);

    db.moveTo(log, "billing", 1);

    assertBilled(items(1, 6));
    assertThat(output.toString(UTF_8)).doesNotContain("was rewound");
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void shouldNotReportASkipAsARewind(boolean isTracked) throws Exception {
    ConsumerFeed feed = startBilling(QUICK, isTracked);
    append("a");
    assertBilled("a");
    stopBilling(feed);
    append("b", "c", "d");
    // Record b has failed, and an owner with two slices has applied c without committing its
    // offset.
    Sql.update(admin, "UPDATE raftlog_position SET failed = 1");
    Sql.update(
        admin,
        "INSERT INTO raftlog_position VALUES ('orders', 'billing', 2, 0, 3, -1, FALSE, 0), ('orders', 'billing', 2, 1, 1, -1, FALSE, 0)");

    cluster.await(log.skip("billing", 1));
    startBilling(QUICK, isTracked);

    assertBilled("a", "d");
    assertThat(output.toString(UTF_8)).doesNotContain("was rewound");
  }

  @Test
  void shouldLogARepairThatIsTooLongForTheStatus() {
    String name = "b".repeat(80);
    append("a");
    ConsumerFeed feed = startUntracked(name, QUICK, DatabaseFixture::bill);
    cluster.await(feed.caughtUp());
    stopBilling(feed);
    append("b", "c");
    cluster.await(log.seek(name, StartAt.offset(2)));

    awaitPostponed(startUntracked(name, QUICK, DatabaseFixture::bill), "this instance's log");

    assertThat(output.toString(UTF_8)).contains("= ('orders', '" + name + "')`");
  }

  @Test
  void shouldNotReportARelaysUnacknowledgedRowsAsAbandoned() throws SQLException {
    startCluster(2);
    Outbox outbox = openRelay();
    cluster.partition(cluster.nodes().get(0));
    add(outbox);
    cluster.await(() -> isAnyThreadIn(Relay.class, "relay") || !outbox.status().isRelaying());

    outbox.close();
    cluster.close();

    assertThat(query("SELECT id FROM raftlog_outbox")).hasSize(1);
    assertThat(output.toString(UTF_8)).doesNotContain("unacknowledged records");
  }

  @Test
  void shouldLeaveNoWaitToTheNextRelay() throws SQLException {
    Outbox outbox = openRelay();
    // To the outbox's consumer, this is a record whose row has not been deleted yet.
    cluster.await(cluster.await(log.producer("outbox/shop")).append(message("b")));
    cluster.await(() -> isAnyThreadIn(RelayProgress.class, "awaitMarkBeyond"));

    outbox.close();
    openRelay();

    assertThat(output.toString(UTF_8)).doesNotContain("previous owner");
  }

  private ConsumerFeed startBilling(ConsumeOptions options, boolean isTracked) {
    return isTracked ? startBilling(options) : startUntracked(options);
  }

  /** Opens the outbox, and returns once it has relayed a row and committed its offset. */
  private Outbox openRelay() throws SQLException {
    Outbox outbox = closeLater(db.outbox(log, "shop"));
    add(outbox);
    cluster.await(() -> query("SELECT id FROM raftlog_outbox").isEmpty());
    cluster.await(() -> log.subscriptions().stream().allMatch(group -> group.lag() == 0));
    return outbox;
  }

  private void add(Outbox outbox) throws SQLException {
    Connection connection = transaction();
    outbox.add(connection, message("a"));
    connection.commit();
  }

  private static boolean isAnyThreadIn(Class<?> type, String method) {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Stream::of)
        .anyMatch(
            frame ->
                frame.getClassName().equals(type.getName())
                    && frame.getMethodName().equals(method));
  }
}
