package io.raftlog.spring.internal.transactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A temporary network timeout on a PostgreSQL connection that has none of its own. Setting and
 * removing the timeout needs no round trip. Owned by the thread that uses the connection.
 */
final class NetworkLimit {
  private static final Logger LOG = LoggerFactory.getLogger(NetworkLimit.class);

  private final Connection connection;
  private boolean isSet;

  private NetworkLimit(Connection connection) {
    this.connection = connection;
  }

  static NetworkLimit set(Connection connection, Duration timeout) throws SQLException {
    NetworkLimit limit = new NetworkLimit(connection);
    if (isPostgres(connection) && connection.getNetworkTimeout() == 0) {
      connection.setNetworkTimeout(Runnable::run, (int) timeout.toMillis());
      limit.isSet = true;
    }
    return limit;
  }

  static boolean isPostgres(Connection connection) throws SQLException {
    return "PostgreSQL".equals(connection.getMetaData().getDatabaseProductName());
  }

  /** Restores the connection's own setting. Further calls do nothing. */
  void remove() {
    if (!isSet) {
      return;
    }
    isSet = false;
    try {
      connection.setNetworkTimeout(Runnable::run, 0);
    } catch (SQLException e) {
      LOG.debug("cannot remove the network timeout of a closed connection", e);
    }
  }
}
