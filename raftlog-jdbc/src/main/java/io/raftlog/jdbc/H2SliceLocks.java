package io.raftlog.jdbc;

import io.raftlog.Batch;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Locks a slice's offset row on H2 by writing a random token. A rollback removes the token, so the
 * final update notices if the handler has ended the transaction. Thread-safe.
 */
final class H2SliceLocks {
  private static final String LOCK =
      "UPDATE raftlog_position SET lock_token = ?" + SliceRows.OF_SLICE + " AND active";
  private static final String SELECT_OWN =
      SliceRows.SELECT_OFFSETS + " FROM raftlog_position" + SliceRows.OF_SLICE;
  private static final String STORE =
      "UPDATE raftlog_position SET next = ?, failed = ?"
          + SliceRows.OF_SLICE
          + " AND lock_token = ?";

  private final Tables tables;
  private final Group group;

  H2SliceLocks(Tables tables, Group group) {
    this.tables = tables;
    this.group = group;
  }

  /** Returns null if the batch's slice has no active row. */
  @Nullable SliceRows lock(Connection connection, Batch batch) throws SQLException {
    String log = group.logId();
    String name = group.rowName();
    int slices = batch.slices();
    int slice = batch.slice();
    long token = ThreadLocalRandom.current().nextLong();
    if (tables.update(connection, LOCK, token, log, name, slices, slice) == 0) {
      return null;
    }
    Object[] ranges = {log, name, slices, log, name, slices};
    return new SliceRows(
        tables.query(connection, SELECT_OWN, PositionTable::toRow, log, name, slices, slice),
        tables.query(connection, SliceRows.SELECT_MARK, SliceRows::toMark, log, name),
        tables.query(connection, SliceRows.SELECT_OTHER_COUNTS, PositionTable::toRow, ranges),
        readLedger(connection, batch),
        (same, next, failed) ->
            tables.update(same, STORE, next, failed, log, name, slices, slice, token) > 0);
  }

  private Ledger.Seen readLedger(Connection connection, Batch batch) throws SQLException {
    Object[] range = group.ledgerKey(batch.get(0).offset(), batch.get(batch.size() - 1).offset());
    Object[] slice = group.ledgerKey(batch.slices(), batch.slice());
    return new Ledger.Seen(
        Set.copyOf(
            tables.query(connection, FailureTable.SELECT_ORIGINS, row -> row.getLong(1), range)),
        !tables.query(connection, GapTable.SELECT_INITIAL, row -> true, slice).isEmpty(),
        tables.query(connection, GapTable.SELECT_END, row -> row.getLong(1), slice).stream()
            .findAny()
            .orElse(0L));
  }
}
