package io.raftlog.jdbc;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * A slice's row in {@code raftlog_position}, which the current transaction has locked.
 *
 * @param positions the offsets that were read under the lock
 * @param groupStart the offset at which the group began, or to which it was last moved
 * @param ledger what was read from the ledger
 * @param update writes the row
 */
record SliceLock(Positions positions, long groupStart, Ledger.Seen ledger, Update update) {
  /** Writes a locked row. */
  interface Update {
    /** Returns false, and changes nothing, if the locking transaction has been rolled back. */
    boolean tryStore(Connection connection, long nextOffset, long failedOffset) throws SQLException;
  }

  /**
   * Stores the slice's progress; {@link Positions.Row} describes the two offsets.
   *
   * <p>This update must come after the handler's statements. If the handler has swallowed an SQL
   * error, PostgreSQL has aborted the transaction, and a commit would roll back silently. This
   * update throws in an aborted transaction, so the failure is noticed.
   */
  void advance(Connection connection, long nextOffset, long failedOffset) throws SQLException {
    if (!update.tryStore(connection, nextOffset, failedOffset)) {
      throw new IllegalStateException(
          "the transaction ended while the handler was running; a handler must not commit, roll back or ignore a deadlock");
    }
  }
}
