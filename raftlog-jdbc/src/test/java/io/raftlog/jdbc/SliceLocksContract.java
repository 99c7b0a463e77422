package io.raftlog.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how consumers find their offset rows on PostgreSQL. */
abstract class SliceLocksContract extends DatabaseFixture {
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
