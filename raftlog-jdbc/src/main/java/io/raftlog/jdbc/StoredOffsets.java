package io.raftlog.jdbc;

import io.raftlog.RetryLaterException;
import io.raftlog.internal.shared.RestoreHistory;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The offsets that the database stores for a consumer group or an outbox, which may belong to an
 * earlier log of the same name. Immutable.
 *
 * @param rows a consumer group's rows for all slice counts; empty for an outbox
 */
record StoredOffsets(Group group, SliceRows.Mark mark, List<Positions.Row> rows) {
  private static final Logger LOG = LoggerFactory.getLogger(StoredOffsets.class);

  /** What the offsets mean in the current log. */
  enum Validity {
    /** They were stored for this log. */
    CURRENT,
    /** They are still valid, because the log's restores since then have only undone trims. */
    UNCHANGED,
    /** The log was restored, so they are valid only up to an offset that the operator knows. */
    RESTORED,
    /** The log was created again, so they mean nothing. */
    UNRELATED
  }

  /** Returns empty if the database has no offsets for the group. */
  static Optional<StoredOffsets> read(Connections connections, Group group) throws SQLException {
    return connections.transaction(
        connection -> select(connections.tables, connection, group, false));
  }

  /** Like {@link #read}, and locks the rows until the transaction ends. */
  static Optional<StoredOffsets> lock(Tables tables, Connection connection, Group group)
      throws SQLException {
    return select(tables, connection, group, true);
  }

  private static Optional<StoredOffsets> select(
      Tables tables, Connection connection, Group group, boolean locks) throws SQLException {
    List<SliceRows.Mark> marks =
        tables.query(
            connection,
            SliceRows.SELECT_MARK + (locks ? " FOR UPDATE" : ""),
            SliceRows::toMark,
            group.logId(),
            group.rowName());
    if (marks.isEmpty()) {
      return Optional.empty();
    }
    List<Positions.Row> rows = List.of();
    if (!group.isOutbox()) {
      PositionTable table = new PositionTable(tables, group);
      rows = locks ? table.lockAll(connection) : table.allRows(connection);
    }
    return Optional.of(new StoredOffsets(group, marks.get(0), rows));
  }

  /**
   * Runs a query that {@linkplain Group#checkFormation blocks} on the offsets of an earlier log. If
   * those offsets are {@link Validity#UNCHANGED}, assigns them to the current log instead.
   */
  static <T> T queryAcrossUndo(
      Connections connections, Group group, Connections.Body<T, SQLException> query)
      throws SQLException {
    try {
      return connections.autoCommit(query);
    } catch (RetryLaterException e) {
      if (read(connections, group).filter(StoredOffsets::isValid).isEmpty()) {
        throw e;
      }
    }
    if (connections.transaction(connection -> tryAdopt(connections.tables, connection, group))) {
      LOG.info("{} continues at its stored offsets, because the log's trims were undone", group);
    }
    return connections.autoCommit(query);
  }

  private static boolean tryAdopt(Tables tables, Connection connection, Group group)
      throws SQLException {
    StoredOffsets stored = lock(tables, connection, group).orElse(null);
    if (stored == null || stored.validity() != Validity.UNCHANGED) {
      return false;
    }
    stored.assignToCurrentLog(tables, connection, stored.mark.offset());
    return true;
  }

  /** Stores the current log's formation id and a new mark. The caller has locked the rows. */
  void assignToCurrentLog(Tables tables, Connection connection, long newMark) throws SQLException {
    if (!group.isOutbox() && !mark.formation().equals(group.formation())) {
      new Ledger(tables, group).inherit(connection, mark.formation());
    }
    tables.update(
        connection,
        "UPDATE raftlog_mark SET formation = ?, mark = ? WHERE log = ? AND name = ?",
        group.formation(),
        newMark,
        group.logId(),
        group.rowName());
  }

  Validity validity() {
    if (mark.formation().equals(group.formation())) {
      return Validity.CURRENT;
    }
    RestoreHistory history = RestoreHistory.of(group.log());
    // The database can be beyond the end if the trims were undone after a loss of all disks.
    if (reached() <= history.unchangedEnd(mark.formation()).orElse(-1)) {
      return Validity.UNCHANGED;
    }
    return history.isRestored() ? Validity.RESTORED : Validity.UNRELATED;
  }

  boolean isValid() {
    Validity validity = validity();
    return validity == Validity.CURRENT || validity == Validity.UNCHANGED;
  }

  /**
   * Returns the offset after the last record that the database has applied, or marked as failed.
   */
  long reached() {
    return rows.stream()
        .mapToLong(row -> Math.max(row.next(), row.failed() + 1))
        .max()
        .orElse(mark.offset());
  }

  /** Returns the offset before which every slice has applied or skipped its records. */
  long lowest() {
    return rows.stream()
        .filter(Positions.Row::isActive)
        .mapToLong(Positions.Row::next)
        .min()
        .orElse(mark.offset());
  }

  /** Returns the offset after the last record that any slice has applied or skipped. */
  long highest() {
    return rows.stream().mapToLong(Positions.Row::next).max().orElse(mark.offset());
  }
}
