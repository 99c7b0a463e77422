package io.raftlog.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Repeats in {@code raftlog_gap} which copy a group has applied in place of each failed record, so
 * that deleting rows of {@code raftlog_failure} duplicates nothing.
 *
 * <p>Such a row has the slice count 0, so it is no slice's gap. {@code first} is the offset of the
 * original. {@code next} is the <em>negated</em> offset of the copy, because a backward move lowers
 * every larger value of that column.
 */
final class AppliedCopies {
  private static final String OF_COPIES =
      FailureTable.OF_GROUP + " AND slices = 0 AND slice = 0 AND old_slices = 0 AND old_slice = 0";

  private final Tables tables;
  private final Group group;

  AppliedCopies(Tables tables, Group group) {
    this.tables = tables;
    this.group = group;
  }

  /**
   * Returns the offsets of the copies of some originals, by the offset of the original. Omits a
   * copy that has failed since. A rebuild by an earlier build may have kept that copy's row, and
   * recorded the failure only in {@code raftlog_failure}.
   */
  Map<Long, Long> find(Connection connection, Collection<Long> origins) throws SQLException {
    return tables
        .query(
            connection,
            "SELECT first, -next FROM raftlog_gap g"
                + OF_COPIES
                + " AND first BETWEEN ? AND ? AND first = ANY(?)"
                + " AND NOT EXISTS (SELECT 1 FROM raftlog_failure f WHERE f.log = g.log AND f.name = g.name AND f.formation = g.formation AND f.origin = -g.next)",
            row -> Map.entry(row.getLong(1), row.getLong(2)),
            group.ledgerKey(
                Collections.min(origins),
                Collections.max(origins),
                FailureTable.arrayOf(connection, origins)))
        .stream()
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, Math::max));
  }

  /** Replaces the copies of some originals. The caller has locked the originals' failure rows. */
  void put(Connection connection, Map<Long, ReplayRule.Settlement> byOrigin) throws SQLException {
    delete(connection, byOrigin.keySet());
    tables.updateEach(
        connection,
        "INSERT INTO raftlog_gap (log, name, formation, slices, slice, old_slices, old_slice, first, next) VALUES (?, ?, ?, 0, 0, 0, 0, ?, ?)",
        byOrigin.entrySet().stream()
            .map(each -> group.ledgerKey(each.getKey(), -each.getValue().copy()))
            .toList());
  }

  void delete(Connection connection, Collection<Long> origins) throws SQLException {
    tables.updateEach(
        connection,
        "DELETE FROM raftlog_gap" + OF_COPIES + " AND first = ?",
        origins.stream().map(origin -> group.ledgerKey(origin)).toList());
  }

  /** Forgets the copies from an offset on. */
  void rewind(Connection connection, long offset) throws SQLException {
    tables.update(
        connection,
        "DELETE FROM raftlog_gap" + OF_COPIES + " AND -next >= ?",
        group.ledgerKey(offset));
  }
}
