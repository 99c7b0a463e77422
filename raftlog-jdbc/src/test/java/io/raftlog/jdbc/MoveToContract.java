package io.raftlog.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.ClientAccess;
import io.raftlog.ClientEndpoint;
import io.raftlog.ClientRights;
import io.raftlog.ConsumerFeed;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.netty.NettyClients;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The behavior of {@link Database#moveTo} and the command {@link MoveTo} on every supported
 * database.
 */
abstract class MoveToContract extends DatabaseFixture {
  private static final String TOKEN = "0f3b9c27d1e845a6";

  private final Map<String, String> environment = new HashMap<>();

  @Test
  void shouldRequireTheYesOptionToContinueOnARecreatedLog(@TempDir Path directory)
      throws Exception {
    ConsumerFeed before = startBilling(QUICK);
    append("old");
    assertBilled("old");
    stopBilling(before);
    startServedLog();
    append("skipped", "new");
    ConsumerFeed feed = startBilling(QUICK);
    awaitBlocked(feed, MoveTo.class.getName());
    assertThat(feed.status().problem()).contains("/actuator/raftlogmove");
    Path token =
        Files.writeString(
            directory.resolve("token"),
            "\uFEFF" + environment.remove("RAFTLOG_CLIENT_TOKEN") + "\r\n");
    environment.put("RAFTLOG_CLIENT_TOKEN_FILE", token.toString());
    List<String> formations = query("SELECT formation FROM raftlog_mark ORDER BY log");

    assertThat(run(2, "orders", "billing", "1"))
        .contains("\"billing\"", "offset 1", "Rebuilding a projection", "Add --yes");
    assertThat(query("SELECT formation FROM raftlog_mark ORDER BY log")).isEqualTo(formations);

    assertThat(run(0, "orders", "billing", "1", "--yes")).contains("was moved");
    cluster.awaitAsserted(
        () -> assertThat(query("SELECT item FROM bills")).containsExactlyInAnyOrder("old", "new"));
  }

  @Test
  void shouldSkipNoRecordWithTheForceOption() throws Exception {
    startServedLog();
    append("a");
    ConsumerFeed feed = startBilling(QUICK);
    cluster.await(feed.caughtUp());
    stopBilling(feed);
    append("b");

    assertThat(run(0, "orders", "billing", "2", "--force", "--yes")).contains("from offset 1 on");

    cluster.await(startBilling(QUICK).caughtUp());
    assertThat(query("SELECT item FROM bills")).containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void shouldReportEachUsageErrorWithoutPrintingAPassword() throws Exception {
    assertThat(run(2, "orders", "billing", "--password=secret"))
        .contains("JDBC_PASSWORD")
        .doesNotContain("secret");
    assertThat(run(1, "orders", "billing", "0")).contains("variable JDBC_URL");
    startServedLog();
    assertThat(run(1, "orders", "billing", "5")).contains("from 0 to 0");
    assertThat(run(1, "orders", "billing", "0")).contains("no consumer group or outbox");
    environment.put("JDBC_URL", createOtherDatabase());
    assertThat(run(1, "orders", "billing", "0")).contains("schema in JDBC_URL");
    environment.put("JDBC_URL", "unknown:shop?password=secret");
    assertThat(run(1, "orders", "billing", "0"))
        .contains("no JDBC driver")
        .doesNotContain("secret");
  }

  @Test
  void shouldApplyNothingTwiceIfAFailedMoveIsRepeated() throws Exception {
    append("a", "b");
    ConsumerFeed feed = startBilling(QUICK);
    assertBilled("a", "b");
    Sql.update(admin, "DELETE FROM bills");

    assertThatThrownBy(() -> db.moveTo(losingResultOf("seek"), "billing", 0))
        .isInstanceOf(IllegalStateException.class)
        .satisfies(e -> assertThat(e.getSuppressed()[0]).hasMessageContaining("resume"));

    assertThat(log.groups().get(0).isPaused()).isTrue();
    cluster.await(() -> feed.status().slices().isEmpty());
    assertThat(db.moveTo(log, "billing", 0)).isFalse();
    cluster.await(log.resume("billing"));
    assertBilled("a", "b");
  }

  @Test
  void shouldMoveNoSliceBackIfAFailedForwardMoveIsRepeated() throws Exception {
    append(items(0, 6));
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
    cluster.await(() -> query("SELECT item FROM bills").size() == 3);
    assertThatThrownBy(() -> db.moveTo(losingResultOf("seek"), "billing", 1))
        .isInstanceOf(IllegalStateException.class);

    db.moveTo(log, "billing", 1);

    cluster.await(log.resume("billing"));
    assertBilled(items(1, 6));
  }

  @Test
  void shouldNotFailAMoveThatMayHaveResumedTheGroup() throws Exception {
    append("a");
    startBilling(QUICK);
    assertBilled("a");

    assertThat(db.moveTo(losingResultOf("resume"), "billing", 0)).isFalse();

    assertBilled("a", "a");
  }

  @Test
  void shouldReportThatAPausedGroupStaysPaused() throws Exception {
    startServedLog();
    cluster.await(startBilling(QUICK).subscribed());
    assertThat(db.moveTo(log, "billing", 0)).isTrue();
    cluster.await(log.pause("billing"));

    assertThat(run(0, "orders", "billing", "0", "--yes")).contains("subscriptions resume");

    assertThat(log.groups().get(0).isPaused()).isTrue();
  }

  /** Returns a view of the log in which one operation takes effect, but reports a failure. */
  private RaftLog losingResultOf(String operation) {
    return FaultyPool.proxy(
        RaftLog.class,
        (self, method, arguments) -> {
          Object result = method.invoke(log, arguments);
          return method.getName().equals(operation)
              ? ((CompletableFuture<?>) result)
                  .thenRun(
                      () -> {
                        throw new IllegalStateException("the response was lost");
                      })
              : result;
        });
  }

  /** Replaces the log with a new one, whose member serves clients over TCP. */
  private void startServedLog() {
    RaftLogNode node =
        closeLater(
            RaftLogNode.builder("n1")
                .cluster("test")
                .member("n1", "in-memory")
                .transport(new MemoryNetwork().transport())
                .storage(new MemoryStorage())
                .log("orders")
                .start());
    log = node.log("orders");
    ClientRights rights =
        ClientRights.of("operator")
            .allow(ClientRights.Action.READ, "orders")
            .allow(ClientRights.Action.SUBSCRIBE, "orders", "billing");
    ClientEndpoint endpoint =
        closeLater(
            node.serveClients(
                NettyClients.listen("127.0.0.1:0"), ClientAccess.ofToken(TOKEN, rights)));
    environment.put("RAFTLOG_CLUSTER", "test");
    environment.put("RAFTLOG_SERVERS", endpoint.address());
    environment.put("RAFTLOG_CLIENT_TOKEN", TOKEN);
    environment.put("JDBC_URL", url);
  }

  private String run(int expectedExit, String... args) throws InterruptedException {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream stream = new PrintStream(output, true, UTF_8);
    int exit = MoveTo.run(List.of(args), environment, stream, stream);
    assertThat(exit).as("%s", output.toString(UTF_8)).isEqualTo(expectedExit);
    return output.toString(UTF_8);
  }
}
