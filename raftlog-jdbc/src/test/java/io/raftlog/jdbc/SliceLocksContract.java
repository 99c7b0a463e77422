package io.raftlog.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ConsumerFeed;
import java.lang.reflect.InvocationTargetException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how consumers lock and find their offset rows on PostgreSQL. */
abstract class SliceLocksContract extends DatabaseFixture {
  private static final String ADDRESS_PROBE = "p.tableoid) LIMIT 0";

  private final List<String> statements = new CopyOnWriteArrayList<>();

  @Test
  void shouldTakeFourRoundTripsForARecord() {
    List<List<String>> transactions = new CopyOnWriteArrayList<>();
    pool.hook =
        (call, physical) -> {
          if (call.contains(" ") || call.equals("commit")) {
            statements.add(call);
          }
          if (call.equals("commit")) {
            transactions.add(List.copyOf(statements));
            statements.clear();
          }
        };
    append(items(0, 5));

    startBilling(QUICK.withMaxBatch(1));

    assertBilled(items(0, 5));
    // The first record is marked as failed in advance, so its transaction also reads the ledger.
    assertThat(transactions)
        .filteredOn(calls -> calls.contains("INSERT INTO bills VALUES (?)"))
        .extracting(List::size)
        .containsExactly(8, 4, 4, 4, 4);
    assertThat(transactions.stream().flatMap(List::stream))
        .filteredOn(call -> call.contains(ADDRESS_PROBE))
        .hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"INSERT INTO bills", "raftlog_position (log", "SET next = ?, failed = ? WHERE"})
  void shouldNotDeadlockWithAReindexThatStartsBefore(String statement) throws Exception {
    Connection maintenance = closeLater(DriverManager.getConnection(url));
    String pid = Sql.query(maintenance, "SELECT pg_backend_pid()", row -> row.getString(1)).get(0);
    FutureTask<Integer> reindex =
        new FutureTask<>(() -> Sql.update(maintenance, "REINDEX TABLE raftlog_position"));
    AtomicReference<String> awaitedLock = new AtomicReference<>();
    String waiting = "SELECT mode FROM pg_locks WHERE NOT granted AND pid = " + pid;
    pool.hook =
        (call, physical) -> {
          if (call.contains(statement) && awaitedLock.compareAndSet(null, "")) {
            new Thread(reindex).start();
            cluster.await(() -> !query(waiting).isEmpty());
            awaitedLock.set(query(waiting).get(0));
          }
        };
    append("a");

    ConsumerFeed feed = startBilling(ONE_ATTEMPT);
    assertBilled("a");
    stopBilling(feed);
    db.moveTo(log, "billing", 1);

    reindex.get();
    assertThat(awaitedLock).as("REINDEX waits before it locks out writers").hasValue("ShareLock");
  }

  @Test
  void shouldWorkBehindAWrapperThatWrapsAMissingResultSet() {
    db = Database.of(wrapping(DataSource.class, pool.dataSource()));
    append("a", "b");

    startBilling(ONE_ATTEMPT.withMaxBatch(1));

    assertBilled("a", "b");
  }

  /** Wraps JDBC objects even if they are null, as some tracing libraries do. */
  private static <T> T wrapping(Class<T> type, Object target) {
    return FaultyPool.proxy(
        type,
        (self, method, arguments) -> {
          Class<?> returned = method.getReturnType();
          try {
            Object result = method.invoke(target, arguments);
            return List.of(Connection.class, PreparedStatement.class, ResultSet.class)
                    .contains(returned)
                ? wrapping(returned, result)
                : result;
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        });
  }

  /** Changes that make row addresses unusable for the role that is named like the schema. */
  static List<String> restrictions() {
    return List.of(
        """
        ALTER TABLE raftlog_position RENAME TO offsets;
        CREATE VIEW raftlog_position AS SELECT * FROM offsets;
        GRANT ALL ON raftlog_position TO %1$s
        """,
        """
        REVOKE SELECT, UPDATE ON raftlog_position FROM %1$s;
        GRANT SELECT (log, name, slices, slice, next, failed, active, lock_token),
          UPDATE (next, failed, active, lock_token) ON raftlog_position TO %1$s
        """,
        "REVOKE SELECT ON pg_index FROM PUBLIC");
  }

  @ParameterizedTest
  @MethodSource("restrictions")
  void shouldWorkWithoutRowAddresses(String restriction) throws SQLException {
    useLimitedRole();
    Sql.update(admin, restriction.formatted(admin.getSchema()));
    pool.hook = (call, physical) -> statements.add(call);
    append("a", "b", "c");

    startBilling(ONE_ATTEMPT.withMaxBatch(1));

    assertBilled("a", "b", "c");
    assertThat(statements)
        .filteredOn(call -> call.contains("ctid"))
        .singleElement()
        .asString()
        .contains(ADDRESS_PROBE);
  }

  @ParameterizedTest
  @MethodSource("restrictions")
  void shouldContinueIfRowAddressesBecomeUnusable(String restriction) throws SQLException {
    useLimitedRole();
    startBilling(ONE_ATTEMPT);
    append("a");
    assertBilled("a");

    Sql.update(admin, restriction.formatted(admin.getSchema()));
    append("b");

    assertBilled("a", "b");
  }

  @Test
  void shouldUseRowAddressesAfterTheProbeHasLostItsConnection() {
    AtomicBoolean hasFailed = new AtomicBoolean();
    pool.hook =
        (call, physical) -> {
          statements.add(call);
          if (call.contains(ADDRESS_PROBE) && !hasFailed.getAndSet(true)) {
            Sql.update(physical, "SELECT pg_terminate_backend(pg_backend_pid())");
          }
        };
    append("a");

    startBilling(ONE_ATTEMPT);

    assertBilled("a");
    assertThat(hasFailed).isTrue();
    assertThat(statements).anyMatch(call -> call.contains("RETURNING ctid"));
  }

  /**
   * Connects as a role that is named like the schema, and has only the privileges on its tables.
   */
  private void useLimitedRole() throws SQLException {
    String role = admin.getSchema();
    Sql.update(
        admin,
        """
        CREATE ROLE %1$s; GRANT USAGE ON SCHEMA %1$s TO %1$s;
        GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA %1$s TO %1$s
        """
            .formatted(role));
    closeLater(() -> Sql.update(admin, "GRANT SELECT ON pg_index TO PUBLIC"));
    pool = closeLater(new FaultyPool(url + "&options=-c%20role=" + role, 1));
    db = Database.of(pool.dataSource());
  }

  @Test
  void shouldReadNoMorePagesForLaterRecordsWhileASnapshotIsOpen() throws SQLException {
    List<Long> pagesSoFar = new CopyOnWriteArrayList<>();
    String count = "SELECT pg_stat_get_xact_blocks_fetched('raftlog_position'::regclass)";
    db.consume(
        log,
        "billing",
        QUICK.withMaxBatch(1),
        (connection, record) -> {
          bill(connection, record);
          pagesSoFar.addAll(Sql.query(connection, count, row -> row.getLong(1)));
        });
    append("0");
    assertBilled("0");
    Sql.update(admin, "VACUUM ANALYZE raftlog_position"); // Makes a table scan look cheapest.
    append(items(1, 30));
    assertBilled(items(0, 30));
    long before = pagesPerRecord(pagesSoFar);

    Sql.update(transaction(), "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT 1");
    append(items(30, 330));

    assertBilled(items(0, 330));
    assertThat(pagesPerRecord(pagesSoFar)).isPositive().isLessThanOrEqualTo(before);
  }

  /** Takes the median of the last records, because PostgreSQL resets its counter now and then. */
  private static long pagesPerRecord(List<Long> pagesSoFar) {
    return IntStream.range(pagesSoFar.size() - 15, pagesSoFar.size())
        .mapToObj(i -> pagesSoFar.get(i) - pagesSoFar.get(i - 1))
        .sorted()
        .toList()
        .get(7);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"VACUUM FULL raftlog_position", "UPDATE raftlog_position SET lock_token = 7"})
  void shouldFindRowsThatHaveMoved(String move) throws SQLException {
    startBilling(ONE_ATTEMPT.withSlices(4).withMaxBatch(1));
    append(items(0, 12));
    assertBilled(items(0, 12));

    Sql.update(admin, move);
    append(items(12, 24));

    assertBilled(items(0, 24));
  }

  @Test
  void shouldStoreTheOffsetIfTheRowMovesDuringTheTransaction() {
    append("a", "b");

    db.consume(
        log,
        "billing",
        ONE_ATTEMPT,
        (connection, record) -> {
          bill(connection, record);
          Sql.update(connection, "UPDATE raftlog_position SET next = next");
        });

    assertBilled("a", "b");
  }

  @Test
  void shouldStoreTheOffsetWithoutJitCompilation() throws SQLException {
    Sql.update(
        admin,
        "ALTER TABLE raftlog_position ADD CHECK (next = 0 OR current_setting('jit') = 'off')");
    append("a");

    db.consume(
        log,
        "billing",
        ONE_ATTEMPT,
        (connection, record) -> {
          Sql.update(connection, "SET LOCAL jit = on");
          bill(connection, record);
        });

    assertBilled("a");
  }

  @ParameterizedTest
  @CsvSource({"enable_seqscan, on", "enable_seqscan, off", "jit, on", "jit, off"})
  void shouldKeepTheSessionsPlannerSettingForTheHandlerAndTheCommit(String name, String setting)
      throws SQLException {
    try (Connection pooled = pool.dataSource().getConnection()) {
      Sql.update(pooled, "SET " + name + " = " + setting);
      pooled.commit();
    }
    String insert = "INSERT INTO bills VALUES (current_setting('" + name + "'))";
    AtomicBoolean isHandled = new AtomicBoolean();
    pool.hook =
        (call, physical) -> {
          if (call.equals("commit") && isHandled.getAndSet(false)) {
            Sql.update(physical, insert);
          }
        };
    append("a");

    db.consume(
        log,
        "billing",
        ONE_ATTEMPT,
        (connection, record) -> {
          Sql.update(connection, insert);
          isHandled.set(true);
        });

    assertBilled(setting, setting);
  }
}
