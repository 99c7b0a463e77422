package io.raftlog.trials.outbox;

import com.zaxxer.hikari.HikariDataSource;
import io.raftlog.examples.outbox.OrderService;
import io.raftlog.harness.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;
import org.h2.tools.Server;
import org.jspecify.annotations.Nullable;

/** The database that the processes of {@link OutboxTrial} share. Used by one thread. */
final class OrderDatabase implements AutoCloseable {
  private static final String URL_FILE = "jdbc-url.txt";

  private final String schema = "raftlog_example_" + UUID.randomUUID().toString().substring(0, 8);
  private final Connection connection;
  private final @Nullable Server h2;

  /** Creates the tables in a new PostgreSQL schema or, without a URL, in a new H2 database. */
  OrderDatabase(Path directory, @Nullable String postgresUrl) throws SQLException, IOException {
    String url;
    if (postgresUrl == null) {
      System.setProperty("h2.bindAddress", FreePorts.HOST);
      String database =
          directory.toAbsolutePath().resolve("shop") + ";USER=shop;PASSWORD=" + UUID.randomUUID();
      // The server only opens existing databases, so create the database through an embedded
      // connection first.
      connection = DriverManager.getConnection("jdbc:h2:" + database);
      h2 = Server.createTcpServer("-tcpPort", "0", "-tcpDaemon").start();
      url = "jdbc:h2:tcp://" + FreePorts.HOST + ":" + h2.getPort() + "/" + database;
    } else {
      h2 = null;
      url = postgresUrl + (postgresUrl.contains("?") ? "&" : "?") + "currentSchema=" + schema;
      connection = DriverManager.getConnection(url);
      execute("CREATE SCHEMA " + schema);
    }
    Files.writeString(directory.resolve(URL_FILE), url);
    try (HikariDataSource pool = pool(directory)) {
      OrderService.createTables(pool);
    }
  }

  /** Opens a connection pool, in any process of the run that uses this directory. */
  static HikariDataSource pool(Path directory) throws IOException {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(Files.readString(directory.resolve(URL_FILE)));
    pool.setMinimumIdle(1);
    return pool;
  }

  String description() {
    return h2 == null ? "PostgreSQL, schema " + schema : "H2";
  }

  /** Compares the orders with the invoices. */
  Report.Invoices compare() throws SQLException {
    String match = "i.order_id = o.id AND i.item = o.item";
    return new Report.Invoices(
        count(connection, "orders"),
        count(connection, "invoices"),
        count(
            connection,
            "orders o WHERE (SELECT COUNT(*) FROM invoices i WHERE " + match + ") <> 1"));
  }

  /** Counts the rows that a {@code FROM} clause selects. */
  static long count(Connection connection, String from) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT COUNT(*) FROM " + from)) {
      rows.next();
      return rows.getLong(1);
    }
  }

  /** Drops the PostgreSQL schema. An H2 database is deleted with the run's directory. */
  void drop() throws SQLException {
    if (h2 == null) {
      execute("DROP SCHEMA " + schema + " CASCADE");
    }
  }

  void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  @Override
  public void close() throws SQLException {
    if (h2 != null) {
      h2.stop();
    }
    connection.close();
  }
}
