package io.raftlog.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlog.Batch;
import io.raftlog.ConsumeOptions;
import io.raftlog.DeadLetter;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.StartAt;
import io.raftlog.harness.database.PostgresServer;
import io.raftlog.jdbc.Database;
import io.raftlog.jdbc.internal.DatabaseInternals;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import javax.sql.ConnectionPoolDataSource;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGConnectionPoolDataSource;

/** Tests the procedure with which docs/use/database.md rebuilds a projection. */
@Tag("slow")
class RebuildRecipeTest {
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private final AtomicLong orders = new AtomicLong();
  private JdbcConnectionPool pool;
  private DataSource dataSource;
  private Database db;
  private RaftLogNode node;
  private RaftLog log;

  // snippet rebuild
  void rebuildInvoices() throws Exception {
    db.rebuild(
        log,
        "billing",
        0,
        connection -> {
          try (var sql = connection.createStatement()) {
            sql.execute("DELETE FROM invoices");
          }
        });
  }

  // end

  /** The steps of "Rebuilding without code" in docs/operate/database-restore.md. */
  private void rebuildStepByStep() throws Exception {
    log.pause("billing").join();
    db.moveTo(log, "billing", 0);
    try (Connection connection = dataSource.getConnection();
        var sql = connection.createStatement()) {
      connection.setAutoCommit(false);
      sql.execute("UPDATE raftlog_position SET next = 0 WHERE (log, name) = ('orders', 'billing')");
      sql.execute("DELETE FROM invoices");
      connection.commit();
    }
    log.seek("billing", StartAt.offset(0)).join();
    log.resume("billing").join();
  }

  @AfterEach
  void stop() throws Exception {
    while (!resources.isEmpty()) {
      resources.pop().close();
    }
  }

  @ParameterizedTest
  @CsvSource({"H2", "PostgreSQL"})
  void shouldApplyEachRecordOnceUnderLoad(String product, @TempDir Path folder) throws Exception {
    start(product.equals("H2") ? h2() : postgres(folder));
    ConsumeOptions options = ConsumeOptions.DEFAULT.withSlices(4);
    for (int instance = 0; instance < 2; instance++) {
      Database.of(pool).consume(log, "billing", options, RebuildRecipeTest::bill);
    }
    var producer = Executors.newSingleThreadScheduledExecutor();
    resources.push(producer::shutdownNow);
    var load = producer.scheduleWithFixedDelay(this::order, 0, 2, TimeUnit.MILLISECONDS);

    awaitInvoicesBefore(50);
    for (int round = 0; round < 2; round++) {
      execute("INSERT INTO invoices VALUES (-1)");
      if (round == 0) {
        rebuildInvoices();
      } else {
        rebuildStepByStep();
      }
      awaitInvoicesBefore(orders.get() + 20);
    }

    assertThat(load.isDone()).isFalse();
  }

  @Test
  void shouldKeepABatchThatIsAppliedRightAfterTheMove() throws Exception {
    start(h2());
    order();
    order();
    ConsumeOptions options = ConsumeOptions.DEFAULT;
    var handler =
        DatabaseInternals.of(db)
            .transactional(
                log,
                "billing",
                options,
                (connection, records) -> {
                  for (LogRecord record : records) {
                    bill(connection, record);
                  }
                });
    CompletableFuture<Batch> first = new CompletableFuture<>();
    log.consumeBatches(
        "billing",
        options,
        records -> {
          first.complete(Batch.of(records));
          handler.handle(records);
        });
    awaitInvoicesBefore(2);
    // A stalled owner's call arrives just before the procedure's own transaction.
    dataSource =
        (DataSource)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DataSource.class},
                (proxy, method, arguments) -> {
                  handler.handle(first.join());
                  return pool.getConnection();
                });

    rebuildStepByStep();
    order();

    awaitInvoicesBefore(3);
  }

  @Test
  void shouldDeleteNothingIfTheLogIsTrimmed() throws Exception {
    start(h2());
    db.consume(log, "billing", RebuildRecipeTest::bill);
    order();
    awaitInvoicesBefore(1);
    log.trimBefore(1).join();

    assertThatThrownBy(this::rebuildInvoices).isInstanceOf(IllegalArgumentException.class);
    order();

    awaitInvoicesBefore(2);
  }

  @Tag("full")
  @Test
  void shouldApplyAReplayedDeadLetterOnce(@TempDir Path folder) throws Exception {
    start(postgres(folder));
    node.createLog("failed").join();
    AtomicBoolean isFixed = new AtomicBoolean();
    db.consume(
        log,
        "billing",
        ConsumeOptions.DEFAULT.withDeadLetters("failed").withAttempts(1),
        (connection, record) -> {
          if (record.offset() == 0 && !isFixed.get()) {
            throw new IllegalStateException("a bug in the handler");
          }
          try (var insert = connection.prepareStatement("INSERT INTO invoices VALUES (?)")) {
            insert.setLong(1, DeadLetter.originalOffset(record));
            insert.execute();
          }
        });
    order();
    order();
    assertThat(invoicesBefore(2)).containsExactly(1L);
    isFixed.set(true);
    AdminCalls.replayFirstDeadLetter(node, "billing");
    assertThat(invoicesBefore(3)).containsExactly(0L, 1L);

    rebuildInvoices();
    order();

    assertThat(invoicesBefore(4)).containsExactly(0L, 1L, 3L);
  }

  private static ConnectionPoolDataSource h2() {
    JdbcDataSource source = new JdbcDataSource();
    source.setUrl("jdbc:h2:mem:%s;LOCK_TIMEOUT=30000".formatted(UUID.randomUUID()));
    return source;
  }

  private ConnectionPoolDataSource postgres(Path folder) {
    assumeTrue(PostgresServer.isAvailable(), "PostgreSQL is not installed");
    PostgresServer server = PostgresServer.tryStart(folder).orElseThrow();
    resources.push(server);
    PGConnectionPoolDataSource source = new PGConnectionPoolDataSource();
    source.setUrl(server.url());
    return source;
  }

  private void start(ConnectionPoolDataSource source) throws SQLException {
    pool = JdbcConnectionPool.create(source);
    resources.push(pool::dispose);
    dataSource = pool;
    db = Database.of(pool);
    db.createTables();
    execute("CREATE TABLE invoices (n BIGINT)");
    node = MemoryNode.start();
    resources.push(node);
    log = node.log("orders");
  }

  private void order() {
    log.append("shop", orders.getAndIncrement(), Message.ofText("tea")).join();
  }

  private static void bill(Connection connection, LogRecord record) throws SQLException {
    try (var insert = connection.createStatement()) {
      insert.execute("INSERT INTO invoices VALUES (" + record.offset() + ")");
    }
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection = pool.getConnection();
        var statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** Waits until the group has passed an offset, and expects one invoice for each earlier order. */
  private void awaitInvoicesBefore(long end) throws SQLException {
    assertThat(invoicesBefore(end)).isEqualTo(LongStream.range(0, end).boxed().toList());
  }

  /** Waits until the group has passed an offset, and returns the invoices of earlier orders. */
  private List<Long> invoicesBefore(long end) throws SQLException {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () ->
                assertThat(log.subscriptions())
                    .as("%s", log.consumers())
                    .anyMatch(group -> group.position() >= end));
    List<Long> invoices = new ArrayList<>();
    try (Connection connection = pool.getConnection();
        var query = connection.createStatement();
        var rows = query.executeQuery("SELECT n FROM invoices WHERE n < " + end + " ORDER BY n")) {
      while (rows.next()) {
        invoices.add(rows.getLong(1));
      }
    }
    return invoices;
  }
}
