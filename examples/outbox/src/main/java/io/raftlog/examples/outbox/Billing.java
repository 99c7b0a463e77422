package io.raftlog.examples.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.ConsumerFeed;
import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.jdbc.Database;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Objects;
import javax.sql.DataSource;

/** Creates an invoice for each order that {@link OrderService} has published. */
public final class Billing {
  private Billing() {}

  /** Joins the consumer group {@code billing}, until the returned feed is closed. */
  public static ConsumerFeed start(DataSource dataSource, RaftLog orders) {
    return Database.of(dataSource).consume(orders, "billing", Billing::bill);
  }

  /**
   * Inserts the order's invoice. No duplicate check is needed, because the same transaction stores
   * the consumer's offset.
   */
  private static void bill(Connection connection, LogRecord order) throws SQLException {
    ByteBuffer key = Objects.requireNonNull(order.key(), "an order's key must be its id");
    try (PreparedStatement insert =
        connection.prepareStatement("INSERT INTO invoices VALUES (?, ?)")) {
      insert.setLong(1, Long.parseLong(UTF_8.decode(key).toString()));
      insert.setBytes(2, order.payloadBytes());
      insert.executeUpdate();
    }
  }
}
