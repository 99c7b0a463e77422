package io.raftlog.trials.update;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.raftlog.ClusterBackup;
import io.raftlog.Consistency;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.StartAt;
import io.raftlog.harness.FreePorts;
import io.raftlog.harness.ReplayCalls;
import io.raftlog.harness.database.PostgresServer;
import io.raftlog.jdbc.Database;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs an operator's repairs in a seeded random order, while the handler of a transactional group
 * keeps failing other orders. PostgreSQL must end with one invoice for each order.
 */
@Tag("slow")
class RandomRepairsIT {
  private static final List<String> IDS = List.of("n1", "n2");
  private static final int STEPS = 40;
  private static final List<String> TABLES =
      List.of("raftlog_mark", "raftlog_position", "raftlog_failure", "raftlog_gap", "invoices");

  private enum Step {
    APPEND,
    SEEK,
    REPLAY,
    REBUILD,
    BACK_UP_DATABASE,
    RESTORE_DATABASE,
    EMPTY_GAPS,
    EMPTY_BOTH_TABLES,
    DELETE_FAILURES,
    RESTORE_LOGS
  }

  private static PostgresServer server;

  @TempDir Path directory;
  private final ClassLoader current = getClass().getClassLoader();
  private final Map<String, String> addresses = FreePorts.addressesFor(IDS);
  private final Map<String, AutoCloseable> members = new TreeMap<>();
  private final HikariDataSource pool = new HikariDataSource();
  private final List<Step> history = new ArrayList<>();
  private URLClassLoader earlier;
  private Random random;
  private volatile IntPredicate fails = order -> false;
  private int orders;
  private boolean hasBackup;
  private boolean isCleaned;
  private boolean isBackupCleaned;

  /** Whether a redelivery may have applied a record whose dead letter is still pending. */
  private boolean hasObsoleteDeadLetters;

  @BeforeAll
  static void startServer(@TempDir Path folder) {
    server = PostgresServer.tryStart(folder).orElse(null);
    assumeTrue(server != null, "PostgreSQL is not installed");
  }

  @AfterAll
  static void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  @BeforeEach
  void createDatabase() throws SQLException {
    pool.setJdbcUrl(server.createDatabase());
    execute("CREATE TABLE invoices (id INT)");
  }

  @AfterEach
  void stop() throws Exception {
    stopMembers();
    pool.close();
    if (earlier != null) {
      earlier.close();
    }
  }

  @Tag("full")
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void shouldBillEachOrderOnce(long seed) throws Exception {
    start("n1", current, directory);
    start("n2", current, directory);

    run(seed);
  }

  @ParameterizedTest
  @ValueSource(longs = {4, 5})
  @EnabledIfSystemProperty(
      named = "earlier",
      matches = ".+",
      disabledReason = EarlierBuild.NONE_GIVEN)
  @Tag("full")
  void shouldBillEachOrderOnceBesideTheLastRelease(long seed) throws Exception {
    earlier = EarlierBuild.classLoader();
    start("n2", earlier, directory);
    start("n1", current, directory);

    run(seed);
  }

  private void run(long seed) throws Exception {
    List<Step> steps = List.of(Step.values());
    random = new Random(seed);
    awaitBothConsumers();
    while (history.size() < STEPS) {
      int failing = random.nextInt(4);
      fails = order -> order % 3 == failing;
      Step step = random.nextInt(4) == 0 ? Step.APPEND : steps.get(random.nextInt(steps.size()));
      history.add(step);
      perform(step);
      awaitCommitted();
      assertThat(invoicedOrders()).as("after %s", history).doesNotHaveDuplicates();
    }
    fails = order -> false;
    List<Integer> all = IntStream.range(0, orders).boxed().toList();

    replay();
    assertThat(invoicedOrders()).as("after %s", history).isEqualTo(all);
    perform(Step.REBUILD);
    awaitCommitted();
    assertThat(invoicedOrders()).as("after %s and a rebuild", history).isEqualTo(all);
  }

  private void perform(Step step) throws Exception {
    switch (step) {
      case APPEND -> append();
      case SEEK -> {
        log().seek("billing", StartAt.offset(random.nextLong(end() + 1))).join();
        hasObsoleteDeadLetters = true; // A slice retries its last record if that has failed.
      }
      case REPLAY -> replay();
      case REBUILD -> {
        Database.of(pool).rebuild(log(), "billing", 0, same -> execute(same, "TRUNCATE invoices"));
        // A cleaned backup cannot tell that it has applied a record that fails in this rebuild.
        hasBackup &= !isBackupCleaned;
        isCleaned = false;
        hasObsoleteDeadLetters = true;
      }
      case BACK_UP_DATABASE -> {
        forEachTable("DROP TABLE IF EXISTS saved_%1$s; CREATE TABLE saved_%1$s AS TABLE %1$s;");
        hasBackup = true;
        isBackupCleaned = isCleaned;
      }
      case RESTORE_DATABASE -> restoreDatabase();
      case EMPTY_GAPS -> emptyGaps("DELETE FROM raftlog_gap");
      case EMPTY_BOTH_TABLES -> emptyGaps("DELETE FROM raftlog_failure; DELETE FROM raftlog_gap");
      case DELETE_FAILURES ->
          execute("DELETE FROM raftlog_failure WHERE origin % " + random.nextInt(1, 3) + " = 0");
      case RESTORE_LOGS -> restoreLogs();
    }
  }

  private void append() {
    List<Message> batch = new ArrayList<>();
    for (int id = orders, end = orders + random.nextInt(1, 12); id < end; id++) {
      Message order = Message.ofText(String.valueOf(id));
      batch.add(random.nextBoolean() ? order : order.withTextKey("key" + id));
    }
    log().appendMessages("shop", orders, batch).join();
    orders += batch.size();
  }

  private void replay() {
    int port = ((IntSupplier) members.get(IDS.get(random.nextInt(IDS.size())))).getAsInt();
    ReplayCalls endpoint = new ReplayCalls(port, BillingMember.TOKEN);
    // The endpoint plans from its own replica, which may lag behind.
    long end = node().log("failed").endOffset(Consistency.LINEARIZABLE).join();
    waiting()
        .ignoreException(IOException.class)
        .until(
            () -> {
              endpoint.replay("log", "billing", "failed");
              return end == 0 || hasReplayed(end);
            });
    awaitCommitted();
    hasObsoleteDeadLetters = false;
  }

  private boolean hasReplayed(long end) {
    return node().log("failed").subscriptions().stream()
        .anyMatch(each -> each.name().equals("replay/log/billing") && each.position() >= end);
  }

  /** Only {@code raftlog_gap} proves that a dead letter is obsolete. */
  private void emptyGaps(String sql) throws SQLException {
    if (hasObsoleteDeadLetters) {
      replay();
    }
    execute(sql);
    isCleaned = true;
  }

  private void restoreDatabase() throws SQLException {
    if (hasBackup) {
      log().pause("billing").join();
      forEachTable("DELETE FROM %1$s; INSERT INTO %1$s TABLE saved_%1$s;");
      log().seek("billing", StartAt.earliest()).join();
      log().resume("billing").join();
      isCleaned = isBackupCleaned;
      hasObsoleteDeadLetters = true;
    }
  }

  private void restoreLogs() throws Exception {
    Path restored = directory.resolve("restored-" + history.size());
    Path backup = directory.resolve(history.size() + ".zip");
    ClusterBackup.export(node(), backup);
    stopMembers();
    for (String id : IDS) {
      ClusterBackup.restore(RocksDbStorage.at(restored.resolve(id)), "update", id, backup);
      start(id, earlier != null && id.equals("n2") ? earlier : current, restored);
    }
    node().awaitReady(Duration.ofMinutes(1));
    Database.of(pool).moveTo(log(), "billing", end());
    hasBackup = false;
  }

  private void start(String id, ClassLoader build, Path folder) throws Exception {
    IntConsumer check =
        order -> {
          if (fails.test(order)) {
            throw new IllegalStateException("a bug in the handler");
          }
        };
    Object member =
        build
            .loadClass(BillingMember.class.getName())
            .getConstructors()[0]
            .newInstance(id, addresses, folder, pool, check);
    members.put(id, (AutoCloseable) member);
  }

  private void stopMembers() throws Exception {
    for (AutoCloseable member : members.values()) {
      member.close();
    }
    members.clear();
  }

  private void awaitBothConsumers() {
    waiting()
        .until(
            () ->
                log().consumers().stream().filter(each -> !each.slices().isEmpty()).count()
                    == IDS.size());
  }

  private void awaitCommitted() {
    long end = end();
    waiting()
        .untilAsserted(
            () ->
                assertThat(log().subscriptions())
                    .as("%s after %s", log().consumers(), history)
                    .anyMatch(group -> group.name().equals("billing") && group.position() >= end));
  }

  private RaftLogNode node() {
    return ((BillingMember) members.get("n1")).node();
  }

  private RaftLog log() {
    return node().log("log");
  }

  private long end() {
    return log().endOffset(Consistency.LINEARIZABLE).join();
  }

  private void forEachTable(String template) throws SQLException {
    execute(String.join("", TABLES.stream().map(template::formatted).toList()));
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection = pool.getConnection()) {
      execute(connection, sql);
    }
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (var statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private List<Integer> invoicedOrders() throws SQLException {
    List<Integer> ids = new ArrayList<>();
    try (Connection connection = pool.getConnection();
        var statement = connection.createStatement();
        var rows = statement.executeQuery("SELECT id FROM invoices ORDER BY id")) {
      while (rows.next()) {
        ids.add(rows.getInt(1));
      }
    }
    return ids;
  }

  private static ConditionFactory waiting() {
    return await().pollInSameThread().atMost(Duration.ofSeconds(60));
  }
}
