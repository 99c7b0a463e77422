package io.raftlog.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether the tables of the {@link Ledger} can be used. They are optional, because the
 * database may predate them. Thread-safe.
 */
final class LedgerAccess {
  private static final Logger LOG = LoggerFactory.getLogger(LedgerAccess.class);

  private final Group group;
  private final AtomicBoolean hasWarned = new AtomicBoolean();
  private volatile boolean isGranted;
  private volatile boolean isProbed;

  LedgerAccess(Group group) {
    this.group = group;
  }

  boolean isGranted() {
    return isGranted;
  }

  /**
   * Tries all kinds of statements on both tables, unless the result is known. Borrows a connection,
   * because a rejected statement would abort the record's transaction. During an outage this method
   * throws, and the next call probes again.
   *
   * @param retriesDenial whether to probe again if the tables could not be used before
   */
  void probeIfNeeded(Connections connections, boolean retriesDenial) throws SQLException {
    if (isProbed && (isGranted || !retriesDenial)) {
      return;
    }
    try {
      isGranted = connections.transaction(connection -> probe(connections.tables, connection));
    } catch (SQLException e) {
      if (!SqlFailure.of(e).isAboutSchema()) {
        throw e;
      }
      // If all of raftlog's tables are unavailable, as during a restore, the consumer must wait.
      connections.transaction(
          connection ->
              connections.tables.update(connection, PositionTable.LOCK_TABLE_FOR_WRITING));
      isGranted = false;
      if (!hasWarned.getAndSet(true)) {
        LOG.warn(
            "{} cannot use the tables raftlog_failure and raftlog_gap, so replaying dead letters after a seek, a restore or a rebuild can lose or duplicate records. Apply the migration schema-postgresql-2.sql or schema-h2-2.sql of raftlog-jdbc in the schema that contains raftlog_mark, and grant SELECT, INSERT, UPDATE and DELETE on both tables: {}",
            group,
            Problems.firstLine(e));
      }
    }
    isProbed = true;
  }

  private static boolean probe(Tables tables, Connection connection) throws SQLException {
    for (String table : List.of("raftlog_failure", "raftlog_gap")) {
      for (String statement :
          List.of(
              "DELETE FROM %1$s",
              "UPDATE %1$s SET log = log", "INSERT INTO %1$s SELECT * FROM %1$s")) {
        tables.update(connection, statement.formatted(table) + " WHERE FALSE");
      }
    }
    return true;
  }

  /** Asks for another probe if a failure shows that a table or a grant has changed. */
  void onFailure(Exception failure) {
    if (SqlFailure.of(failure) == SqlFailure.OWN_SCHEMA) {
      isProbed = false;
    }
  }
}
