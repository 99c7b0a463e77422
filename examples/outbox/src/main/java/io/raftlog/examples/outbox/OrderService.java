package io.raftlog.examples.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.jdbc.Database;
import io.raftlog.jdbc.Outbox;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import javax.sql.DataSource;

/** Stores orders in a database, and publishes each committed order to a log. Thread-safe. */
public final class OrderService implements AutoCloseable {
  private final DataSource dataSource;
  private final Outbox outbox;

  /**
   * Opens the outbox. If several instances open it, one instance relays all of their orders to the
   * log.
   */
  public OrderService(DataSource dataSource, RaftLog orders) {
    this.dataSource = dataSource;
    this.outbox = Database.of(dataSource).outbox(orders, "shop");
  }

  /** Creates the tables of raftlog and of this example in an empty schema. */
  public static void createTables(DataSource dataSource) throws SQLException {
    Database.of(dataSource).createTables();
    try (Connection connection = dataSource.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE TABLE orders (id BIGINT PRIMARY KEY, item BYTEA NOT NULL)");
      // Deliberately not unique, so that the database cannot hide a duplicate invoice.
      statement.execute("CREATE TABLE invoices (order_id BIGINT NOT NULL, item BYTEA NOT NULL)");
      statement.execute("CREATE INDEX invoices_by_order ON invoices (order_id)");
    }
  }

  /**
   * Places one order for each item, with consecutive ids, in one transaction.
   *
   * @throws SQLException if an id is already in use, or the database fails. Orders that were rolled
   *     back are never published
   */
  public void place(long firstId, List<byte[]> items) throws SQLException {
    try (Connection connection = dataSource.getConnection()) {
      connection.setAutoCommit(false);
      try {
        for (int i = 0; i < items.size(); i++) {
          insert(connection, firstId + i, items.get(i));
        }
        connection.commit();
      } catch (SQLException | RuntimeException e) {
        connection.rollback();
        throw e;
      }
    }
    outbox.wake(); // Optional: the relay would find the rows at its next poll.
  }

  private void insert(Connection connection, long id, byte[] item) throws SQLException {
    try (PreparedStatement insert =
        connection.prepareStatement("INSERT INTO orders VALUES (?, ?)")) {
      insert.setLong(1, id);
      insert.setBytes(2, item);
      insert.executeUpdate();
    }
    outbox.add(connection, Message.of(item).withKey(Long.toString(id).getBytes(UTF_8)));
  }

  @Override
  public void close() {
    outbox.close();
  }
}
