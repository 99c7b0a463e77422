package io.raftlog.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;

/**
 * The rows that a transaction has read after locking a slice, before {@link SliceLocks} has checked
 * them. The constants are the queries that both dialects use for these rows.
 *
 * @param own the slice's offset row. There are several only if the primary key is missing
 * @param marks the group's row in {@code raftlog_mark}, which may be missing or duplicated
 * @param otherCounts the group's offset rows for other slice counts
 * @param ledger what was read from the ledger
 * @param update writes the slice's offset row
 */
record SliceRows(
    List<Positions.Row> own,
    List<Mark> marks,
    List<Positions.Row> otherCounts,
    Ledger.Seen ledger,
    SliceLock.Update update) {
  /** Begins a query whose rows {@link PositionTable#toRow} can read. */
  static final String SELECT_OFFSETS = "SELECT slices, slice, next, failed, active";

  private static final String OF_GROUP = " WHERE log = ? AND name = ?";

  /** The parameters are the log, the group's name, the slice count and the slice. */
  static final String OF_SLICE = OF_GROUP + " AND slices = ? AND slice = ?";

  /** The parameters are the log and the group's name. */
  static final String SELECT_MARK = "SELECT formation, mark FROM raftlog_mark" + OF_GROUP;

  /**
   * Uses two ranges, because an index scan for {@code <>} would visit the active rows too. The
   * parameters of each range are the log, the group's name and the slice count.
   */
  static final String SELECT_OTHER_COUNTS =
      "%1$s < ? UNION ALL %1$s > ? ORDER BY 1, 2"
          .formatted(SELECT_OFFSETS + " FROM raftlog_position" + OF_GROUP + " AND slices");

  record Mark(UUID formation, long offset) {}

  static Mark toMark(ResultSet row) throws SQLException {
    return new Mark(row.getObject(1, UUID.class), row.getLong(2));
  }
}
