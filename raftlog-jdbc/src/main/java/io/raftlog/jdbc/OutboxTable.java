package io.raftlog.jdbc;

import io.raftlog.ConsumerStatus.OutboxBacklog;
import io.raftlog.Message;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The SQL statements for one outbox's rows and for its <em>mark</em>. The mark is a log offset: the
 * rows of all relayed records before it have been deleted. See {@link Relay}.
 */
final class OutboxTable {
  static final long NO_MARK = -1;

  private static final String DUE_ROWS =
      " FROM raftlog_outbox WHERE log = ? AND name = ? AND due <= CURRENT_TIMESTAMP";

  /**
   * The order in which rows are relayed. It names all columns of the index, because H2 otherwise
   * does not read in index order.
   */
  private static final String IN_ORDER = " ORDER BY log, name, due, n";

  private static final String SELECT_BACKLOG =
      "SELECT COUNT(*), MIN(GREATEST(added, due)), CURRENT_TIMESTAMP";

  record Poll(long mark, boolean hasDueRows) {}

  record DueRow(UUID id, long bytes) {}

  record Row(UUID id, Message message) {}

  record Backlog(long rows, Duration oldestAge) {}

  record Summary(OutboxBacklog backlog, long mark) {}

  // This record only bundles arguments, and its instances are never compared.
  @SuppressWarnings("ArrayRecordComponent")
  private record NewRow(
      UUID id, byte @Nullable [] key, byte[] headers, byte[] payload, @Nullable Instant due) {}

  private final Connections connections;
  private final Tables tables;
  private final Group group;
  private final String name;

  OutboxTable(Connections connections, Group group) {
    this.connections = connections;
    this.tables = connections.tables;
    this.group = group;
    this.name = group.rowName().substring(Group.OUTBOX_PREFIX.length());
  }

  /**
   * Inserts a row into the table that the relay reads. Runs on the application's connection, whose
   * schema and database may be different from the relay's.
   */
  UUID insert(
      Connection connection,
      byte @Nullable [] key,
      byte[] headers,
      byte[] payload,
      @Nullable Instant due)
      throws SQLException {
    NewRow row = new NewRow(StoredMessages.newId(), key, headers, payload, due);
    Tables.Location known = tables.location();
    if (known == null) {
      tryInsert(connection, row, null, "CAST(? AS VARCHAR) IS NOT NULL", "");
      return row.id;
    }
    String sameServer = Dialect.of(connection).server() + " = ?";
    if (tryInsert(connection, row, known.schema(), sameServer, known.server())) {
      return row.id;
    }
    // The server identifier did not match, but it also changes at a restart or failover. Try again,
    // and identify the database by its stored id this time.
    tables.refreshLater(connections);
    String sameId = "? = (SELECT formation FROM raftlog_mark WHERE %s)".formatted(Tables.ID_ROW);
    if (known.id() != null && tryInsert(connection, row, known.schema(), sameId, known.id())) {
      return row.id;
    }
    throw new IllegalStateException(
        "cannot add to %s, because the connection belongs to a database that the relay does not read; create a Database and an outbox for each database"
            .formatted(group.name()));
  }

  private boolean tryInsert(
      Connection connection, NewRow row, @Nullable String schema, String condition, Object value)
      throws SQLException {
    String sql =
        "INSERT INTO raftlog_outbox (id, log, name, headers, payload, message_key"
            + (row.due == null ? ")" : ", due)")
            + " SELECT CAST(? AS UUID), CAST(? AS VARCHAR), CAST(? AS VARCHAR), CAST(? AS BYTEA), CAST(? AS BYTEA), CAST(? AS BYTEA)"
            + (row.due == null ? "" : ", CAST(? AS TIMESTAMP WITH TIME ZONE)")
            + " WHERE "
            + condition
            + (Dialect.of(connection) == Dialect.POSTGRESQL
                ? " AND " + Connections.COMMIT_DURABLY + " IS NOT NULL"
                : "");
    try (PreparedStatement insert =
        connection.prepareStatement(schema == null ? sql : Tables.qualify(schema, sql))) {
      Sql.bind(insert, row.id, group.logId(), name, row.headers, row.payload);
      insert.setBytes(6, row.key);
      if (row.due != null) {
        insert.setObject(7, row.due.atOffset(ZoneOffset.UTC));
      }
      insert.setObject(row.due == null ? 7 : 8, value);
      return insert.executeUpdate() > 0;
    }
  }

  /** Reads the mark, and whether any row is due. This is the only query of an idle relay. */
  Poll poll(Connection connection) throws SQLException {
    List<Poll> found =
        tables.query(
            connection,
            "SELECT formation, mark, (SELECT n"
                + DUE_ROWS
                + IN_ORDER
                + " FETCH FIRST ROW ONLY) FROM raftlog_mark WHERE log = ? AND name = ?",
            row -> new Poll(checkedMark(row), row.getObject(3) != null),
            group.logId(),
            name,
            group.logId(),
            group.rowName());
    Tables.checkSingleMark(found.size());
    return found.isEmpty() ? new Poll(NO_MARK, false) : found.get(0);
  }

  long mark(Connection connection) throws SQLException {
    List<Long> found =
        tables.query(
            connection,
            "SELECT formation, mark FROM raftlog_mark WHERE log = ? AND name = ?",
            this::checkedMark,
            group.logId(),
            group.rowName());
    Tables.checkSingleMark(found.size());
    return found.isEmpty() ? NO_MARK : found.get(0);
  }

  private long checkedMark(ResultSet row) throws SQLException {
    group.checkFormation(row.getObject(1, UUID.class));
    return row.getLong(2);
  }

  /**
   * Forces index scans. The table statistics were usually collected while the outbox was empty, so
   * PostgreSQL would otherwise choose a full scan even for a large backlog. If an index is missing,
   * the high cost of a forbidden scan must not start the JIT compiler.
   */
  void preferIndexes(Connection connection) throws SQLException {
    if (Dialect.of(connection) == Dialect.POSTGRESQL) {
      Sql.update(
          connection,
          "SET LOCAL enable_seqscan = off; SET LOCAL enable_bitmapscan = off; SET LOCAL enable_sort = off; SELECT "
              + Connections.TURN_JIT_OFF);
    }
  }

  List<DueRow> listDue(Connection connection, int limit) throws SQLException {
    return tables.query(
        connection,
        "SELECT id, OCTET_LENGTH(payload) + OCTET_LENGTH(headers) + COALESCE(OCTET_LENGTH(message_key), 0)"
            + DUE_ROWS
            + IN_ORDER
            + " FETCH FIRST ? ROWS ONLY",
        row ->
            new DueRow(row.getObject(1, UUID.class), row.getLong(2) + StoredMessages.EXTRA_BYTES),
        group.logId(),
        name,
        limit);
  }

  /** Returns the rows that still exist, in the order of the ids. */
  List<Row> load(Connection connection, List<UUID> ids) throws SQLException {
    if (ids.isEmpty()) {
      return List.of();
    }
    Map<UUID, Row> byId = new HashMap<>();
    tables
        .query(
            connection,
            "SELECT id, message_key, headers, payload FROM raftlog_outbox WHERE id = ANY(?)",
            OutboxTable::toRow,
            connection.createArrayOf("uuid", ids.toArray()))
        .forEach(row -> byId.put(row.id, row));
    return ids.stream().map(byId::get).filter(Objects::nonNull).toList();
  }

  private static Row toRow(ResultSet row) throws SQLException {
    UUID id = row.getObject(1, UUID.class);
    return new Row(
        id, StoredMessages.decode(id, row.getBytes(2), row.getBytes(3), row.getBytes(4)));
  }

  /**
   * Deletes relayed rows and advances the mark. Returns false, and changes nothing, if the stored
   * mark is not the expected one. Throws, so that the transaction rolls back, if the mark exists
   * twice.
   */
  boolean tryDelete(Connection connection, List<UUID> ids, long expectedMark, long newMark)
      throws SQLException {
    int moved =
        tables.update(
            connection,
            "UPDATE raftlog_mark SET mark = ? WHERE log = ? AND name = ? AND formation = ? AND mark = ?",
            newMark,
            group.logId(),
            group.rowName(),
            group.formation(),
            expectedMark);
    Tables.checkSingleMark(moved);
    if (moved == 1 && !ids.isEmpty()) {
      preferIndexes(connection);
      tables.update(
          connection,
          "DELETE FROM raftlog_outbox WHERE id = ANY(?)",
          connection.createArrayOf("uuid", ids.toArray()));
    }
    return moved == 1;
  }

  Backlog backlog(Connection connection) throws SQLException {
    return tables
        .query(connection, SELECT_BACKLOG + DUE_ROWS, OutboxTable::toBacklog, group.logId(), name)
        .get(0);
  }

  /** Reads the backlog, the number of delayed rows and the mark in one statement. */
  Summary summary(Connection connection) throws SQLException {
    return tables
        .query(
            connection,
            SELECT_BACKLOG
                + ", (SELECT COUNT(*) FROM raftlog_outbox WHERE log = ? AND name = ? AND due > CURRENT_TIMESTAMP)"
                + ", (SELECT mark FROM raftlog_mark WHERE log = ? AND name = ?)"
                + DUE_ROWS,
            row -> {
              Backlog due = toBacklog(row);
              return new Summary(
                  new OutboxBacklog(due.rows, row.getLong(4), due.oldestAge),
                  row.getObject(5) == null ? NO_MARK : row.getLong(5));
            },
            group.logId(),
            name,
            group.logId(),
            group.rowName(),
            group.logId(),
            name)
        .get(0);
  }

  private static Backlog toBacklog(ResultSet row) throws SQLException {
    OffsetDateTime oldest = row.getObject(2, OffsetDateTime.class);
    OffsetDateTime now = row.getObject(3, OffsetDateTime.class);
    return new Backlog(
        row.getLong(1),
        oldest == null || oldest.isAfter(now) ? Duration.ZERO : Duration.between(oldest, now));
  }
}
