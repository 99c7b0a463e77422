package io.raftlog.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftlog.ClientAccess;
import io.raftlog.ClientRights;
import io.raftlog.ClusterBackup;
import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.LogBackup;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.junit.TestCluster;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How consumers and outboxes continue on a restored log, on every supported database. */
abstract class LogRestoreContract extends DatabaseFixture {
  private static final ConsumeOptions SLICED = QUICK.withSlices(2);
  private static final String TOKEN = "0f3b9c27d1e845a6";

  private final MemoryStorage disk = new MemoryStorage();
  private MemoryNetwork network;
  private RaftLogNode node;

  @TempDir Path folder;

  /** Replaces the fixture's log, whose disk a test cannot restore. */
  @BeforeEach
  void startNode() {
    network = new MemoryNetwork();
    node =
        closeLater(
            RaftLogNode.builder("n1")
                .cluster("test")
                .member("n1", "n1")
                .transport(network.transport())
                .storage(disk.reopened())
                .log("orders", TestCluster.quickOptions().build())
                .start());
    cluster.await(node::isReady);
    log = node.log("orders");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldApplyTheTrimmedRecordsAfterTwoUndosWithoutAMove(boolean onClient) throws Exception {
    appendAndBill(0, 4);
    append(items(4, 8));
    trimAndUndo(6);
    append("8");
    trimAndUndo(7);
    if (onClient) {
      useClient();
    }

    startBilling(SLICED);

    assertBilled(items(0, 9));
    assertThat(node.usedFeatureLevel("orders")).hasValue(18);
  }

  @Test
  void shouldKeepTheFeatureLevelUnlessAnUndoHasOffsetsInADatabase() throws Exception {
    append(items(0, 2));
    cluster.await(log.consume("mails", record -> {}).caughtUp());
    trimAndUndo(1);
    appendAndBill(2, 4);

    restoreLog(addPoint(), false);

    assertThat(node.usedFeatureLevel("orders").orElseThrow()).isLessThan(18);
  }

  @Test
  void shouldRelayAfterAnUndoWithoutAMove() throws Exception {
    relay("a");
    trimAndUndo(1);

    relay("b");

    assertThat(cluster.await(log.read(0, 9)).records())
        .extracting(DatabaseFixture::text)
        .containsExactly("a", "b");
  }

  @Test
  void shouldBlockAfterAnUndoIfTheDatabaseHasLostCommits() throws Exception {
    appendAndBill(0, 2);
    backUp();
    appendAndBill(2, 4);
    trimAndUndo(2);
    restore();

    awaitBlocked(startBilling(SLICED), "the database has lost commits");
  }

  @Test
  void shouldBlockIfTheDatabaseIsBeyondTheEndOfAnUndo() throws Exception {
    appendAndBill(0, 2);
    Instant before = addPoint();
    appendAndBill(2, 4);
    node.close();
    try (MemoryStorage lost = disk.reopened()) {
      lost.open("test", node.id());
      lost.deleteLog("orders");
    }
    restoreLog(before, true);

    awaitBlocked(startBilling(SLICED), "another log named orders");
  }

  @Test
  void shouldBlockIfAnotherRestoreFollowsAnUndo() throws Exception {
    appendAndBill(0, 2);
    trimAndUndo(1);
    restoreLog(addPoint(), false);

    awaitBlocked(startBilling(SLICED), "another log named orders");
    db.moveTo(log, "billing", 2);
    append("2");

    assertBilled(items(0, 3));
  }

  @Test
  void shouldRefuseAMoveThatWouldApplyRecomputedRecordsTwice() throws Exception {
    appendAndBill(0, 4);
    Instant before = addPoint();
    appendAndBill(4, 6);
    restoreLog(before, false);
    append(items(4, 6));
    startBilling(SLICED);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> db.moveTo(log, "billing", 4))
        .withMessageContainingAll("up to offset 5", "Database.rebuild", "forceMoveTo");
    assertThat(log.groups().get(0).isPaused()).isFalse();

    db.rebuild(log, "billing", 0, connection -> Sql.update(connection, "DELETE FROM bills"));
    assertBilled(items(0, 6));
  }

  @Test
  void shouldAcceptAMoveThatOnlyPassesAnIdleSlice() throws Exception {
    appendAndBill(0, 3);
    restoreLog(addPoint(), false);
    append("3");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> db.moveTo(log, "billing", 4))
        .withMessageContainingAll("skip offset 3", "Database.rebuild");
    db.moveTo(log, "billing", 3);

    startBilling(SLICED);
    assertBilled(items(0, 4));
  }

  @Test
  void shouldRefuseAMoveThatWouldSkipTrimmedRecords() throws Exception {
    appendAndBill(0, 2);
    append(items(2, 4));
    cluster.await(log.trimBefore(4));
    restoreLog(addPoint(), false);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> db.moveTo(log, "billing", 4))
        .withMessageContaining("skip offset 2");
    db.forceMoveTo(log, "billing", 4);

    append("4");
    startBilling(SLICED);
    assertBilled("0", "1", "4");
  }

  @Test
  void shouldSkipAndRepeatNoKeptRecordInAForcedMoveThatIsRepeated() throws Exception {
    append(items(0, 6));
    Instant before = addPoint();
    append("lost", "never billed");
    ConsumerFeed feed =
        db.consume(
            log,
            "billing",
            SLICED.withMaxBatch(1),
            (connection, record) -> {
              if (record.offset() == 3) {
                throw new IllegalStateException("this record blocks the odd offsets");
              }
              bill(connection, record);
            });
    cluster.await(() -> query("SELECT item FROM bills").size() == 5);
    stopBilling(feed);
    restoreLog(before, false);
    append("new");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> db.moveTo(log, "billing", 6))
        .withMessageContainingAll("up to offset 6", "skip offset 3");

    db.forceMoveTo(log, "billing", 6);
    db.forceMoveTo(log, "billing", 6);

    startBilling(SLICED);
    assertBilled("0", "1", "2", "3", "4", "5", "lost", "new");
  }

  @Test
  void shouldRefuseToMoveAnOutboxPastItsMarkAfterARestore() throws Exception {
    relay("a");
    restoreLog(addPoint(), false);
    append("b");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> db.moveTo(log, "shop", 2))
        .withMessageContaining("Move it to offset 0");
    db.moveTo(log, "shop", 0);

    relay("c");
    assertThat(log.status().endOffset()).isEqualTo(3);
  }

  @Override
  RaftLog memberLog() {
    return node.log("orders");
  }

  private void appendAndBill(int from, int to) {
    append(items(from, to));
    ConsumerFeed feed = startBilling(SLICED);
    assertBilled(items(0, to));
    stopBilling(feed);
  }

  private void relay(String item) throws SQLException {
    try (Outbox outbox = db.outbox(log, "shop")) {
      Connection connection = transaction();
      outbox.add(connection, message(item));
      connection.commit();
      cluster.await("an empty outbox", () -> query("SELECT id FROM raftlog_outbox").isEmpty());
    }
  }

  private void useClient() {
    ClientRights rights = ClientRights.of("test").allowAll("*");
    closeLater(node.serveClients(network.listen(), ClientAccess.ofToken(TOKEN, rights)));
    RaftLogClient client =
        RaftLogClient.builder().cluster("test").token(TOKEN).transport(network.dial()).start();
    log = closeLater(client).log("orders");
  }

  private void trimAndUndo(long offset) throws IOException {
    Instant before = addPoint();
    cluster.await(log.trimBefore(offset));
    ClusterBackup.addTo(node, folder);
    restoreLog(before, true);
  }

  /** Returns a time at which the log was as it is now, and which the folder covers. */
  private Instant addPoint() throws IOException {
    ClusterBackup.addTo(node, folder);
    long millis = System.currentTimeMillis() + 1;
    cluster.await(() -> System.currentTimeMillis() > millis);
    ClusterBackup.addTo(node, folder);
    return Instant.ofEpochMilli(millis);
  }

  private void restoreLog(Instant time, boolean undoTrims) throws IOException {
    node.close();
    LogBackup.replace(disk.reopened(), "test", "n1", folder, "orders", time, undoTrims);
    startNode();
  }
}
