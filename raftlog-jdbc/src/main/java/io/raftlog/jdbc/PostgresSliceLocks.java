package io.raftlog.jdbc;

import io.raftlog.Batch;
import io.raftlog.jdbc.RowAddresses.Search;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Locks and updates a slice's offset row on PostgreSQL. These statements run for every batch, so
 * the lock and the update each take one round trip. A transaction writes only one version of the
 * row, which the next transaction finds through {@link RowAddresses}. Thread-safe.
 */
final class PostgresSliceLocks {
  private static final String LOCK_AND_READ =
      String.join(
          ";",
          PositionTable.LOCK_TABLE_FOR_WRITING,
          SliceRows.SELECT_OFFSETS
              + ", %s, lock_token, txid_current() FROM raftlog_position p"
              + SliceRows.OF_SLICE
              + " AND %s FOR NO KEY UPDATE",
          // Separate statements see what was committed while the lock was awaited.
          SliceRows.SELECT_MARK,
          SliceRows.SELECT_OTHER_COUNTS);

  /** Locks the ledger's tables for writing, and reads a batch's failures and the slice's gaps. */
  private static final String READ_LEDGER =
      "WITH f AS (%s), g AS (%s) SELECT ARRAY(%s) AS failures, EXISTS (%s), (%s)"
          .formatted(
              FailureTable.LOCK_TABLE_FOR_WRITING,
              GapTable.LOCK_TABLE_FOR_WRITING,
              FailureTable.SELECT_ORIGINS,
              GapTable.SELECT_INITIAL,
              GapTable.SELECT_END);

  private static final Map<Search, String> LOCK = forEachSearch(LOCK_AND_READ + ";" + READ_LEDGER);

  private static final Map<Search, String> STORE =
      forEachSearch(
          "UPDATE raftlog_position p SET next = ?, failed = ?, lock_token = txid_current()"
              + SliceRows.OF_SLICE
              + " AND lock_token = ? AND txid_status(?) <> 'aborted' AND %2$s RETURNING %1$s AS address");

  /** A locked row version, with the id of the transaction that has locked it. */
  private record Version(Positions.Row row, String address, long token, long transactionId) {}

  private final Tables tables;
  private final Group group;
  private final RowAddresses addresses;
  private final int lockWaitSeconds;

  PostgresSliceLocks(Tables tables, Group group, RowAddresses addresses, int lockWaitSeconds) {
    this.tables = tables;
    this.group = group;
    this.addresses = addresses;
    this.lockWaitSeconds = lockWaitSeconds;
  }

  /** Fills a template with each search's address expression and condition, in that order. */
  private static Map<Search, String> forEachSearch(String template) {
    Map<Search, String> statements = new EnumMap<>(Search.class);
    for (Search search : Search.values()) {
      statements.put(
          search, withoutTableScans(template.formatted(search.address, search.condition)));
    }
    return statements;
  }

  /**
   * Forbids table scans for these statements, but not for the handler's. The tables normally fit
   * one page, so PostgreSQL would plan a scan, and keep that plan while they grow during a backup.
   *
   * <p>A table without its key is scanned anyway. PostgreSQL gives a forbidden scan such a high
   * cost that it would compile the statement at each execution, so its JIT compiler is turned off
   * too.
   */
  private static String withoutTableScans(String statements) {
    return """
        SELECT set_config('raftlog.enable_seqscan', current_setting('enable_seqscan'), true),
          set_config('raftlog.jit', COALESCE(current_setting('jit', true), 'off'), true),
          set_config('enable_seqscan', 'off', true), %s;
        %s;
        SELECT set_config('enable_seqscan', current_setting('raftlog.enable_seqscan'), true),
          CASE current_setting('raftlog.jit') WHEN 'on' THEN set_config('jit', 'on', true) END
        """
        .formatted(Connections.TURN_JIT_OFF, statements);
  }

  /**
   * Returns null if the batch's slice has no row.
   *
   * @param settings the {@link Connections#settings} to send first, or an empty string
   */
  @Nullable SliceRows lock(Connection connection, String settings, Batch batch)
      throws SQLException {
    String address = addresses.of(batch.slice());
    SliceRows rows = tryLock(connection, settings, batch, address);
    return rows != null || address.equals(RowAddresses.NONE)
        ? rows
        : tryLock(connection, "", batch, RowAddresses.NONE);
  }

  private @Nullable SliceRows tryLock(
      Connection connection, String settings, Batch batch, String address) throws SQLException {
    String log = group.logId();
    String name = group.rowName();
    int slices = batch.slices();
    int slice = batch.slice();
    List<Object> values =
        new ArrayList<>(
            List.of(
                log, name, slices, slice, address, log, name, log, name, slices, log, name,
                slices));
    long last = batch.get(batch.size() - 1).offset();
    Object[] ofSlice = group.ledgerKey(slices, slice);
    Collections.addAll(values, group.ledgerKey(batch.get(0).offset(), last));
    Collections.addAll(values, ofSlice);
    Collections.addAll(values, ofSlice);
    try (PreparedStatement lock = prepare(connection, settings, LOCK, address)) {
      lock.setQueryTimeout(lockWaitSeconds);
      Sql.bind(lock, values.toArray());
      lock.execute();
      List<Version> own = Sql.nextRows(lock, "slices", PostgresSliceLocks::toVersion);
      if (own.isEmpty()) {
        return null;
      }
      Version locked = own.get(0);
      addresses.remember(slice, locked.address);
      return new SliceRows(
          own.stream().map(Version::row).toList(),
          Sql.nextRows(lock, "formation", SliceRows::toMark),
          Sql.nextRows(lock, "slices", PositionTable::toRow),
          Sql.nextRows(lock, "failures", PostgresSliceLocks::toSeen).get(0),
          (same, next, failed) ->
              tryStore(same, locked, locked.address, next, failed)
                  || tryStore(same, locked, RowAddresses.NONE, next, failed));
    }
  }

  private boolean tryStore(
      Connection connection, Version locked, String address, long next, long failed)
      throws SQLException {
    try (PreparedStatement update = prepare(connection, "", STORE, address)) {
      Sql.bind(
          update,
          next,
          failed,
          group.logId(),
          group.rowName(),
          locked.row.slices(),
          locked.row.slice(),
          locked.token,
          locked.transactionId,
          address);
      update.execute();
      List<String> written = Sql.nextRows(update, "address", row -> row.getString(1));
      written.forEach(each -> addresses.remember(locked.row.slice(), each));
      return !written.isEmpty();
    }
  }

  private PreparedStatement prepare(
      Connection connection, String settings, Map<Search, String> statements, String address)
      throws SQLException {
    String sql = Objects.requireNonNull(statements.get(addresses.searchFor(address)));
    return tables.prepare(connection, settings, sql);
  }

  private static Ledger.Seen toSeen(ResultSet row) throws SQLException {
    return new Ledger.Seen(
        Set.copyOf(List.of((Long[]) row.getArray(1).getArray())),
        row.getBoolean(2),
        row.getLong(3));
  }

  private static Version toVersion(ResultSet row) throws SQLException {
    return new Version(PositionTable.toRow(row), row.getString(6), row.getLong(7), row.getLong(8));
  }
}
