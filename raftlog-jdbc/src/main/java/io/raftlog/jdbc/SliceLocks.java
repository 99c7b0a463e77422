package io.raftlog.jdbc;

import io.raftlog.Batch;
import io.raftlog.RetryLaterException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Locks and updates the offset rows of one group's slices. These statements run for every batch, so
 * on PostgreSQL the lock and the update each take one round trip. Thread-safe.
 *
 * <p>While a backup or a report keeps a snapshot open, PostgreSQL keeps every version of a row, and
 * a search by key visits them all. So a transaction writes only one version, and the next
 * transaction finds it by its address, the {@code ctid}. The address is only a hint: each statement
 * also tests the key, and is repeated without the address if it finds no row.
 */
final class SliceLocks {
  /**
   * The timeout for a slice's row lock. If a paused previous owner holds the lock, waiting must not
   * occupy a thread that other slices need. H2 has a lock timeout by default.
   */
  private static final int LOCK_WAIT_SECONDS = 2;

  private static final Set<String> LOCK_WAIT_STATES = Set.of("57014", "55P03", "HYT00");

  private static final String COLUMNS = "SELECT slices, slice, next, failed, active";
  private static final String OF_GROUP = " WHERE log = ? AND name = ?";
  private static final String OF_SLICE = OF_GROUP + " AND slices = ? AND slice = ?";
  private static final String SELECT_MARK = "SELECT formation, mark FROM raftlog_mark" + OF_GROUP;

  /** Uses two ranges, because an index scan for {@code <>} would visit the active rows too. */
  private static final String SELECT_OTHER_COUNTS =
      "%1$s < ? UNION ALL %1$s > ? ORDER BY 1, 2"
          .formatted(COLUMNS + " FROM raftlog_position" + OF_GROUP + " AND slices");

  private static final String NO_ADDRESS = "";
  private static final String ANYWHERE = " AND ?::text = ''";

  /** Requires the primary key, because an address would hide the duplicate rows of a restore. */
  private static final String AT_ADDRESS =
      " AND ctid = ?::tid AND (SELECT bool_or(indisprimary) FROM pg_index WHERE indrelid = p.tableoid)";

  private static final String LOCK =
      COLUMNS
          + ", ctid, lock_token, txid_current() FROM raftlog_position p"
          + OF_SLICE
          + "%s FOR NO KEY UPDATE;"
          // Separate statements see what was committed while the first one waited for the lock.
          + SELECT_MARK
          + ";"
          + SELECT_OTHER_COUNTS;

  private static final String STORE =
      "UPDATE raftlog_position p SET next = ?, failed = ?, lock_token = txid_current()"
          + OF_SLICE
          + " AND lock_token = ? AND txid_status(?) <> 'aborted'%s RETURNING ctid";

  private static final String LOCK_ANYWHERE = withoutTableScans(LOCK.formatted(ANYWHERE));
  private static final String LOCK_AT_ADDRESS = withoutTableScans(LOCK.formatted(AT_ADDRESS));
  private static final String STORE_ANYWHERE = withoutTableScans(STORE.formatted(ANYWHERE));
  private static final String STORE_AT_ADDRESS = withoutTableScans(STORE.formatted(AT_ADDRESS));

  private record Mark(UUID formation, long offset) {}

  /** A locked row version on PostgreSQL, with the id of the transaction that has locked it. */
  private record Version(Positions.Row row, String address, long token, long transactionId) {}

  private final Tables tables;
  private final Group group;
  private final Map<Integer, String> addressBySlice = new ConcurrentHashMap<>();

  SliceLocks(Tables tables, Group group) {
    this.tables = tables;
    this.group = group;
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

  /** See {@link PositionTable#lock(Connection, String, Batch)}. */
  @Nullable SliceLock lock(Connection connection, String settings, Batch batch)
      throws SQLException {
    try {
      return Dialect.of(connection) == Dialect.POSTGRESQL
          ? lockOnPostgres(
              connection, settings, batch, addressBySlice.getOrDefault(batch.slice(), NO_ADDRESS))
          : lockOnH2(connection, batch);
    } catch (SQLException e) {
      if (LOCK_WAIT_STATES.contains(String.valueOf(e.getSQLState()))) {
        throw new RetryLaterException(
            "another database transaction, probably of the previous owner, still holds the lock of slice %d"
                .formatted(batch.slice()),
            Problems.RETRY_DELAY,
            e);
      }
      throw e;
    }
  }

  private @Nullable SliceLock lockOnPostgres(
      Connection connection, String settings, Batch batch, String address) throws SQLException {
    String log = group.logId();
    String name = group.rowName();
    int slices = batch.slices();
    int slice = batch.slice();
    String sql = address.isEmpty() ? LOCK_ANYWHERE : LOCK_AT_ADDRESS;
    try (PreparedStatement lock = tables.prepare(connection, settings, sql)) {
      lock.setQueryTimeout(LOCK_WAIT_SECONDS);
      Sql.bind(
          lock, log, name, slices, slice, address, log, name, log, name, slices, log, name, slices);
      lock.execute();
      List<Version> own = Sql.nextRows(lock, "slices", SliceLocks::toVersion);
      if (!own.isEmpty()) {
        Version locked = own.get(0);
        addressBySlice.put(slice, locked.address);
        return checked(
            own.stream().map(Version::row).toList(),
            Sql.nextRows(lock, "formation", SliceLocks::toMark),
            Sql.nextRows(lock, "slices", PositionTable::toRow),
            (same, next, failed) ->
                tryStore(same, locked, locked.address, next, failed)
                    || tryStore(same, locked, NO_ADDRESS, next, failed));
      }
    }
    return address.isEmpty() ? null : lockOnPostgres(connection, "", batch, NO_ADDRESS);
  }

  private boolean tryStore(
      Connection connection, Version locked, String address, long next, long failed)
      throws SQLException {
    String sql = address.isEmpty() ? STORE_ANYWHERE : STORE_AT_ADDRESS;
    try (PreparedStatement update = tables.prepare(connection, "", sql)) {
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
      List<String> written = Sql.nextRows(update, "ctid", row -> row.getString(1));
      written.forEach(each -> addressBySlice.put(locked.row.slice(), each));
      return !written.isEmpty();
    }
  }

  /** Locks the row by writing a random token, which a rollback removes. */
  private @Nullable SliceLock lockOnH2(Connection connection, Batch batch) throws SQLException {
    String log = group.logId();
    String name = group.rowName();
    int slices = batch.slices();
    int slice = batch.slice();
    long token = ThreadLocalRandom.current().nextLong();
    String lock = "UPDATE raftlog_position SET lock_token = ?" + OF_SLICE + " AND active";
    if (tables.update(connection, lock, token, log, name, slices, slice) == 0) {
      return null;
    }
    String select = COLUMNS + " FROM raftlog_position" + OF_SLICE;
    String store =
        "UPDATE raftlog_position SET next = ?, failed = ?" + OF_SLICE + " AND lock_token = ?";
    return checked(
        tables.query(connection, select, PositionTable::toRow, log, name, slices, slice),
        tables.query(connection, SELECT_MARK, SliceLocks::toMark, log, name),
        tables.query(
            connection,
            SELECT_OTHER_COUNTS,
            PositionTable::toRow,
            log,
            name,
            slices,
            log,
            name,
            slices),
        (same, next, failed) ->
            tables.update(same, store, next, failed, log, name, slices, slice, token) > 0);
  }

  /** Throws if the rows belong to another log or are duplicated. Returns null without a mark. */
  private @Nullable SliceLock checked(
      List<Positions.Row> own,
      List<Mark> marks,
      List<Positions.Row> otherCounts,
      SliceLock.Update update)
      throws SQLException {
    if (marks.isEmpty()) {
      return null;
    }
    marks.forEach(mark -> group.checkFormation(mark.formation));
    if (own.size() > 1 || marks.size() > 1) {
      throw MissingKeyException.ofDuplicates("raftlog_position or raftlog_mark");
    }
    Map<Integer, List<Positions.Row>> byCount =
        otherCounts.stream().collect(Collectors.groupingBy(Positions.Row::slices));
    return own.get(0).isActive()
        ? new SliceLock(new Positions(own.get(0), byCount), marks.get(0).offset, update)
        : null;
  }

  private static Version toVersion(ResultSet row) throws SQLException {
    return new Version(PositionTable.toRow(row), row.getString(6), row.getLong(7), row.getLong(8));
  }

  private static Mark toMark(ResultSet row) throws SQLException {
    return new Mark(row.getObject(1, UUID.class), row.getLong(2));
  }
}
