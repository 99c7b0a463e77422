package io.raftlog.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the address ({@code ctid}) of each slice's offset row on PostgreSQL, which keeps
 * consumers fast during a backup. Thread-safe.
 *
 * <p>While a backup or a report keeps a snapshot open, PostgreSQL keeps every version of a row, and
 * a search by key visits them all. A search by address visits only the current version. It also
 * never prunes old versions, even without an open snapshot, so only autovacuum bounds the table's
 * size.
 *
 * <p>An address is only a hint: each statement also tests the key, and is repeated without the
 * address if it finds no row. Addresses are not used at all if the table is a view, if the role may
 * not read {@code ctid} or {@code pg_index}, or if the database has no {@code ctid}.
 *
 * <p>The old versions are still visited by periodic checks, after a change of owner, and when the
 * row moves to a new page.
 */
final class RowAddresses {
  private static final Logger LOG = LoggerFactory.getLogger(RowAddresses.class);

  /** Stands for an unknown address. */
  static final String NONE = "";

  /** How a statement finds a row of {@code raftlog_position p}, and what it reports as address. */
  enum Search {
    /** Requires the primary key, because an address would hide the duplicate rows of a restore. */
    BY_ADDRESS(
        "ctid",
        "ctid = ?::tid AND (SELECT bool_or(indisprimary) FROM pg_index WHERE indrelid = p.tableoid)"),
    BY_KEY("ctid", "?::text = ''"),
    WITHOUT_ADDRESSES("''", "?::text = ''");

    /** An expression for the row's address, or for {@link #NONE}. */
    final String address;

    /** A condition in addition to the key. Its parameter is the address or {@link #NONE}. */
    final String condition;

    Search(String address, String condition) {
      this.address = address;
      this.condition = condition;
    }
  }

  private final Tables tables;
  private final Group group;
  private final Map<Integer, String> addressBySlice = new ConcurrentHashMap<>();
  private final AtomicBoolean areUsable = new AtomicBoolean(true);
  private volatile boolean isProbed;

  RowAddresses(Tables tables, Group group) {
    this.tables = tables;
    this.group = group;
  }

  /**
   * Finds out whether addresses can be used, unless that is known. Borrows a connection, because a
   * rejected statement would abort the record's transaction. If the database or the table is
   * unavailable, this method throws, and the next call probes again.
   */
  void probeIfNeeded(Connections connections, int timeoutSeconds) throws SQLException {
    if (!isProbed) {
      isProbed =
          connections.autoCommit(
              connection -> {
                if (Dialect.of(connection) == Dialect.POSTGRESQL) {
                  probe(connection, timeoutSeconds);
                }
                return true;
              });
    }
  }

  private void probe(Connection connection, int timeoutSeconds) throws SQLException {
    // A table or a grant that is missing altogether, as during a restore, fails here already.
    selectNothing(connection, Search.WITHOUT_ADDRESSES, NONE, timeoutSeconds);
    try {
      selectNothing(connection, Search.BY_ADDRESS, "(0,1)", timeoutSeconds);
      areUsable.set(true);
    } catch (SQLException e) {
      if (!SqlFailure.of(e).isAboutSchema()) {
        throw e;
      }
      if (areUsable.getAndSet(false)) {
        LOG.info(
            "{} cannot find its rows in raftlog_position by ctid, so it will slow down while a backup or another long transaction runs: {}",
            group,
            Problems.firstLine(e));
      }
    }
  }

  private void selectNothing(
      Connection connection, Search search, String address, int timeoutSeconds)
      throws SQLException {
    String sql =
        "SELECT %s FROM raftlog_position p WHERE %s LIMIT 0"
            .formatted(search.address, search.condition);
    try (PreparedStatement select = tables.prepare(connection, "", sql)) {
      select.setQueryTimeout(timeoutSeconds);
      Sql.bind(select, address);
      select.execute();
    }
  }

  /** Asks for another probe if a statement's failure shows that a table or a grant has changed. */
  void onFailure(SQLException failure) {
    if (SqlFailure.of(failure).isAboutSchema()) {
      isProbed = false;
    }
  }

  /** Returns the last known address of a slice's row, or {@link #NONE}. */
  String of(int slice) {
    return areUsable.get() ? addressBySlice.getOrDefault(slice, NONE) : NONE;
  }

  void remember(int slice, String address) {
    addressBySlice.put(slice, address);
  }

  Search searchFor(String address) {
    if (!address.equals(NONE)) {
      return Search.BY_ADDRESS;
    }
    return areUsable.get() ? Search.BY_KEY : Search.WITHOUT_ADDRESSES;
  }
}
