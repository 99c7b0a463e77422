package io.raftlog.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Consistency;
import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.ConsumerStatus;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.ProblemKind;
import io.raftlog.RaftLog;
import io.raftlog.junit.TestCluster;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Gives each test an empty database, a pool of one connection, and a cluster. */
abstract class DatabaseFixture {
  static final ConsumeOptions QUICK =
      ConsumeOptions.DEFAULT.withBackoff(Duration.ofMillis(1), Duration.ofMillis(20));
  static final ConsumeOptions ONE_ATTEMPT = QUICK.withAttempts(1).withDeadLetters("failed");

  private static final List<String> TABLES =
      List.of(
          "raftlog_outbox",
          "raftlog_mark",
          "raftlog_position",
          "raftlog_failure",
          "raftlog_gap",
          "bills");

  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  String url;
  Connection admin;
  FaultyPool pool;
  Database db;
  TestCluster cluster;
  RaftLog log;

  abstract String createDatabase() throws SQLException;

  /** Creates a separate database, with the same current schema as this test's database. */
  abstract String createOtherDatabase() throws SQLException;

  @BeforeEach
  void start() throws SQLException {
    url = createDatabase();
    admin = closeLater(DriverManager.getConnection(url));
    pool = closeLater(new FaultyPool(url, 1));
    db = Database.of(pool.dataSource());
    db.createTables();
    Sql.update(admin, "CREATE TABLE bills (item VARCHAR(100))");
    startCluster(1);
  }

  @AfterEach
  void stop() throws Exception {
    while (!resources.isEmpty()) {
      resources.pop().close();
    }
  }

  <T extends AutoCloseable> T closeLater(T resource) {
    resources.push(resource);
    return resource;
  }

  /**
   * Starts a new cluster, closing any previous cluster. The new logs have the same names, but are
   * empty.
   */
  void startCluster(int nodes) {
    if (cluster != null) {
      cluster.close();
    }
    cluster = closeLater(TestCluster.builder().nodes(nodes).log("orders").log("failed").start());
    log = cluster.log();
  }

  void useClientIf(boolean onClient) {
    if (onClient) {
      log = cluster.addClient().log("orders");
    }
  }

  Connection transaction() throws SQLException {
    Connection connection = closeLater(DriverManager.getConnection(url));
    connection.setAutoCommit(false);
    return connection;
  }

  /**
   * Creates a second schema with raftlog's tables and the bills table, and returns the schema's
   * name.
   */
  String createTenant() throws SQLException {
    String schema = "Tenant of " + admin.getSchema();
    Sql.update(admin, "CREATE SCHEMA \"%s\"".formatted(schema));
    try (FaultyPool tenant = new FaultyPool(url, 1)) {
      try (Connection connection = tenant.dataSource().getConnection()) {
        connection.setSchema(schema);
        Sql.update(connection, "CREATE TABLE bills (item VARCHAR(100))");
        connection.commit();
      }
      Database.of(tenant.dataSource()).createTables();
    }
    return schema;
  }

  /** Returns a pool whose search path has an empty schema before the schema of this test. */
  FaultyPool poolWithEarlierSchema() throws SQLException {
    String own = admin.getSchema();
    String first = "first_" + own;
    Sql.update(admin, "CREATE SCHEMA " + first);
    String path =
        Dialect.of(admin) == Dialect.H2
            ? "%s;SCHEMA=%s;SCHEMA_SEARCH_PATH=%s".formatted(url, first, own)
            : url.replace("currentSchema=", "currentSchema=" + first + ",");
    return closeLater(new FaultyPool(path, 1));
  }

  void backUp() throws SQLException {
    for (String table : TABLES) {
      Sql.update(admin, "CREATE TABLE saved_%s AS SELECT * FROM %s".formatted(table, table));
    }
  }

  void restore() throws Exception {
    pool.free.acquire();
    for (String table : TABLES) {
      Sql.update(admin, "DELETE FROM " + table);
      Sql.update(admin, "INSERT INTO %s SELECT * FROM saved_%s".formatted(table, table));
    }
    pool.free.release();
  }

  List<String> query(String sql) {
    try {
      return Sql.query(admin, sql, row -> row.getString(1));
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  static Message message(String text) {
    return Message.of(text.getBytes(UTF_8));
  }

  static String text(LogRecord record) {
    return new String(record.payloadBytes(), UTF_8);
  }

  static String[] items(int from, int to) {
    return IntStream.range(from, to).mapToObj(Integer::toString).toArray(String[]::new);
  }

  void append(String... items) {
    cluster.await(
        log.appendMessages(
            UUID.randomUUID().toString(),
            0,
            Stream.of(items).map(DatabaseFixture::message).toList()));
  }

  static void bill(Connection connection, LogRecord record) throws SQLException {
    Sql.update(connection, "INSERT INTO bills VALUES (?)", text(record));
  }

  ConsumerFeed startBilling(ConsumeOptions options) {
    return db.consume(log, "billing", options, DatabaseFixture::bill);
  }

  ConsumerFeed startUntracked(ConsumeOptions options) {
    return startUntracked("billing", options, DatabaseFixture::bill);
  }

  /**
   * Starts a transactional consumer that hides its database from the log. Its slices get no
   * confirmed offsets, like the slices of a group that has just become transactional.
   */
  ConsumerFeed startUntracked(
      String name, ConsumeOptions options, TransactionalHandler<LogRecord> handler) {
    var transactional =
        db.transactional(
            log,
            name,
            options,
            (connection, records) -> {
              for (LogRecord record : records) {
                handler.handle(connection, record);
              }
            });
    return log.consumeBatches(name, options, batch -> transactional.handle(batch));
  }

  void stopBilling(ConsumerFeed feed) {
    feed.close();
    cluster.await(feed.stopped());
  }

  /**
   * Waits until the billing group has committed the log's end offset, and then asserts that the
   * bills table contains exactly these items.
   */
  void assertBilled(String... items) {
    long end = cluster.await(log.endOffset(Consistency.LINEARIZABLE));
    cluster.awaitAsserted(
        () ->
            assertThat(memberLog().subscriptions())
                .as("%s", log.consumers())
                .anyMatch(group -> group.name().equals("billing") && group.position() == end));
    assertThat(query("SELECT item FROM bills")).containsExactlyInAnyOrder(items);
  }

  /** Returns the log on a member, even if the test uses a client. */
  RaftLog memberLog() {
    return cluster.log();
  }

  /** Waits for a problem that is not the record's fault, and blocks the consumer if it lasts. */
  void awaitPostponed(ConsumerFeed feed, String problem) {
    cluster.awaitAsserted(
        () -> {
          ConsumerStatus status = feed.status();
          assertThat(status.problem()).contains(problem);
          assertThat(status.problemKind()).isIn(ProblemKind.ENVIRONMENT, ProblemKind.INSTANCE);
        });
  }

  void awaitBlocked(ConsumerFeed feed, String problem) {
    cluster.awaitAsserted(
        () -> {
          ConsumerStatus status = feed.status();
          assertThat(status.problem()).contains(problem);
          assertThat(status.state()).isEqualTo(ConsumerStatus.State.BLOCKED);
        });
  }

  List<String> deadLetters() {
    return cluster.records("failed").stream().map(DatabaseFixture::text).toList();
  }
}
