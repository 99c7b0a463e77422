package io.raftlog.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.ClusterBackup;
import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.LogBackup;
import io.raftlog.LogOptions;
import io.raftlog.LogStatus;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.AdminServer;
import io.raftlog.cli.Main;
import io.raftlog.harness.JavaProcess;
import io.raftlog.harness.Manual;
import io.raftlog.jdbc.Database;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the shell blocks of docs/operate in the situations that they must survive. */
@Tag("slow")
@Tag("full")
class ShellRecipesTest {
  private static final Manual MANUAL = new Manual(Path.of("../../docs/operate"));
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final ConsumeOptions SLICED = ConsumeOptions.DEFAULT.withSlices(4);
  private static final LogOptions OPTIONS =
      LogOptions.builder()
          .electionTimeout(Duration.ofSeconds(2))
          .appendTimeout(Duration.ofSeconds(10))
          .build();

  private final MemoryNetwork network = new MemoryNetwork();
  private final List<RaftLogNode> nodes = new ArrayList<>();
  @TempDir Path folder;

  @AfterEach
  void stopAll() {
    nodes.forEach(RaftLogNode::close);
    nodes.clear();
  }

  @Test
  void shouldSaveEachNightAndReportAFailedBackup() throws Exception {
    String job = MANUAL.block("../reference/backup.md", "raftlog verify");
    RaftLog log = start("shop", "old", "n1");
    for (int night = 0; night < 2; night++) {
      order(log, night).join();
      succeed(job);
      long second = Instant.now().getEpochSecond();
      await().until(() -> Instant.now().getEpochSecond() > second);
    }

    List<Long> saved = new ArrayList<>();
    try (var files = Files.newDirectoryStream(folder, "*.zip")) {
      for (Path file : files) {
        saved.add(contents(file).endOffset());
      }
    }
    assertThat(saved).containsExactlyInAnyOrder(1L, 2L);
    assertThat(run("RAFTLOG_TOKEN=outdated-$RAFTLOG_TOKEN\n" + job)).isNotZero();
  }

  @Test
  void shouldMoveDataIntoADirectoryThatExists() throws Exception {
    order(start("shop", "old", "n1"), 0).join();
    stopAll();
    Files.createDirectories(folder.resolve("new/n1"));

    succeed(MANUAL.block("deploy.md", "accept-copy").replace(" /", " ./"));

    assertThat(start("shop", "new", "n1").read(0).join().records()).hasSize(1);
  }

  @Test
  void shouldBillOnceAfterRestoringRecordsThatWereNotKnownToBeCommitted() throws Exception {
    JdbcDataSource source = new JdbcDataSource();
    source.setURL("jdbc:h2:" + folder.resolve("shop"));
    try (Connection connection = source.getConnection()) {
      Database db = Database.of(source);
      db.createTables();
      execute(connection, "CREATE TABLE bills (id VARCHAR)");
      order(start("shop", "old", "n1", "n2"), 0).join();
      LogBackup backup = backUpWithUncommittedOrders(1);
      bill(db, start("shop", "old", "n1", "n2"), ConsumeOptions.DEFAULT);
      RaftLog log = restore();
      order(log, 2).join();

      assertThat(listUncommitted(backup)).contains("order-1").doesNotContain("order-2");
      assertThat(bills(connection)).containsExactly("order-0", "order-1");
      db.moveTo(log, "billing", backup.endOffset());
      bill(db, log, ConsumeOptions.DEFAULT);

      assertThat(bills(connection)).containsExactly("order-0", "order-1", "order-2");
    }
  }

  /** Orders 1 to 3 are uncommitted in the backup, and the restore loses orders 4 and 5. */
  @ParameterizedTest
  @CsvSource({"0, 1, 0123", "01, 2, 0123", "0135, 4, 01235"})
  void shouldBillOnceIfTheDatabaseLacksSomeRestoredRecords(
      String applied, long offset, String expected) throws Exception {
    JdbcDataSource source = new JdbcDataSource();
    source.setURL("jdbc:h2:" + folder.resolve("shop"));
    try (Connection connection = source.getConnection()) {
      Database db = Database.of(source);
      db.createTables();
      execute(connection, "CREATE TABLE bills (id VARCHAR)");
      RaftLog log = start("shop", "old", "n1", "n2");
      order(log, 0).join();
      bill(db, log, SLICED);
      LogBackup backup = backUpWithUncommittedOrders(3);
      log = start("shop", "old", "n1", "n2");
      order(log, 4).join();
      order(log, 5).join();
      db.consume(
          log,
          "billing",
          SLICED,
          (transaction, record) -> {
            if (!ids(applied).contains(record.text())) {
              throw new IllegalStateException("this order blocks its slice");
            }
            insertBill(transaction, record.text());
          });
      await()
          .atMost(LIMIT)
          .untilAsserted(() -> assertThat(bills(connection)).isEqualTo(ids(applied)));
      log = restore();
      // New orders reuse the offsets of the lost orders.
      log.appendMessages("new-shop", 0, List.of(message(6), message(7))).join();

      assertThat(listUncommitted(backup)).contains(ids("123")).doesNotContain("order-6");
      db.forceMoveTo(log, "billing", offset);
      bill(db, log, SLICED);

      assertThat(bills(connection)).isEqualTo(ids(expected + "67"));
    }
  }

  /** Returns an order id for each digit. */
  private static List<String> ids(String digits) {
    return digits.chars().mapToObj(digit -> "order-" + (char) digit).toList();
  }

  private RaftLog restore() throws Exception {
    stopAll();
    succeed(
        "file=shop.zip\n"
            + MANUAL
                .block("../reference/backup.md", "raftlog restore")
                .replace("/var/lib/shop", "new/n1"));
    return start("shop2", "new", "n1");
  }

  private String listUncommitted(LogBackup backup) throws Exception {
    return succeed(
        "COMMITTED=%d END=%d\n".formatted(backup.committedOffset(), backup.endOffset())
            + MANUAL.block("database-restore.md", "raftlog read"));
  }

  /** Backs up a leader that has stored its last orders, but has received no acknowledgment. */
  private LogBackup backUpWithUncommittedOrders(int count) throws Exception {
    int position = nodes.get(0).log("orders").status().role() == LogStatus.Role.LEADER ? 0 : 1;
    RaftLogNode leader = nodes.get(position);
    network.isolate(leader.id());
    List<Message> orders =
        IntStream.rangeClosed(1, count).mapToObj(ShellRecipesTest::message).toList();
    assertThat(leader.log("orders").appendMessages("shop", 1, orders)).failsWithin(LIMIT);
    stopAll();
    network.heal();
    succeed("raftlog backup shop.zip --dir old/" + leader.id());
    LogBackup backup = contents(folder.resolve("shop.zip"));
    assertThat(backup.committedOffset()).isLessThan(backup.endOffset());
    return backup;
  }

  private static LogBackup contents(Path file) throws IOException {
    return ClusterBackup.verify(file).logs().get(0).contents();
  }

  private static CompletableFuture<?> order(RaftLog log, int number) {
    return log.append("shop", number, message(number));
  }

  /** Returns an order. Even and odd orders belong to different slices. */
  private static Message message(int number) {
    return Message.ofText("order-" + number).withTextKey("customer-" + number % 2);
  }

  private static void bill(Database db, RaftLog log, ConsumeOptions options) {
    try (ConsumerFeed feed =
        db.consume(
            log,
            "billing",
            options,
            (connection, record) -> insertBill(connection, record.text()))) {
      assertThat(feed.caughtUp()).succeedsWithin(LIMIT);
    }
  }

  private static void insertBill(Connection connection, String id) throws SQLException {
    execute(connection, "INSERT INTO bills VALUES ('" + id + "')");
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private static List<String> bills(Connection connection) throws SQLException {
    List<String> ids = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT id FROM bills ORDER BY id")) {
      while (rows.next()) {
        ids.add(rows.getString(1));
      }
    }
    return ids;
  }

  private RaftLog start(String cluster, String disk, String... ids) throws Exception {
    for (String id : ids) {
      RaftLogNode.Builder builder =
          RaftLogNode.builder(id)
              .cluster(cluster)
              .transport(network.transport())
              .storage(RocksDbStorage.at(folder.resolve(disk).resolve(id)))
              .log("orders", OPTIONS);
      Stream.of(ids).forEach(member -> builder.member(member, member));
      nodes.add(builder.start());
    }
    for (RaftLogNode node : nodes) {
      node.awaitReady(LIMIT);
    }
    return nodes.get(0).log("orders");
  }

  private String succeed(String script) throws Exception {
    int exit = run(script);
    String output = Files.readString(folder.resolve("output"));
    assertThat(exit).as("%s: %s", script, output).isZero();
    return output;
  }

  /**
   * Runs a script in which {@code raftlog} talks to the first running node, and returns its exit
   * code.
   */
  private int run(String script) throws Exception {
    String function =
        "raftlog() { \"$JAVA\" %s %s \"$@\"; }\n"
            .formatted(
                String.join(" ", JavaProcess.QUICK.withNativeAccess().flags()),
                Main.class.getName());
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-c", function + script)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("output").toFile());
    Map<String, String> variables = shell.environment();
    variables.keySet().removeIf(name -> name.startsWith("RAFTLOG_"));
    variables.put("JAVA", JavaProcess.tool("java"));
    variables.put("CLASSPATH", JavaProcess.QUICK.classPath());
    if (nodes.isEmpty()) {
      return exitCode(shell.start());
    }
    try (AdminServer admin =
        AdminServer.builder(nodes.get(0))
            .address("127.0.0.1:0")
            .token(DrillService.TOKEN)
            .start()) {
      variables.put("RAFTLOG_NODES", "127.0.0.1:" + admin.address().getPort());
      variables.put("RAFTLOG_TOKEN", DrillService.TOKEN);
      return exitCode(shell.start());
    }
  }

  private static int exitCode(Process process) {
    try {
      assertThat(process.onExit()).succeedsWithin(LIMIT);
      return process.exitValue();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
