package io.raftlog.jdbc;

import java.sql.Connection;
import java.sql.SQLException;

/** The supported databases. */
enum Dialect {
  POSTGRESQL,
  H2;

  /**
   * Returns an SQL expression that identifies the database and its running server. It needs no
   * table or privilege.
   */
  String server() {
    return this == POSTGRESQL
        ? "current_database() || '@' || extract(epoch FROM pg_postmaster_start_time())::text"
        : "DATABASE() || '@' || COALESCE(DATABASE_PATH(), '')";
  }

  /**
   * Detects the dialect from the connection's metadata, which needs no query with either driver.
   */
  static Dialect of(Connection connection) throws SQLException {
    String product = connection.getMetaData().getDatabaseProductName();
    return switch (product) {
      case "PostgreSQL" -> POSTGRESQL;
      case "H2" -> H2;
      default ->
          throw new IllegalArgumentException(
              "raftlog-jdbc supports PostgreSQL and H2, but the database is %s".formatted(product));
    };
  }
}
