package io.raftlog.trials.update;

import io.raftlog.ConsumeOptions;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.AdminServer;
import io.raftlog.jdbc.Database;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import javax.sql.DataSource;

/**
 * A member with a transactional consumer that writes an invoice for each order. Supplies the port
 * of its admin endpoint. This class is also loaded with the last release, so it may use only that
 * release's API.
 */
public final class BillingMember implements AutoCloseable, IntSupplier {
  static final String TOKEN = "token-of-the-shared-database";

  /** Two slices for each of three members. */
  static final int SLICES = 6;

  private final RaftLogNode node;
  private final AdminServer admin;

  /** The handler first passes each order's id to {@code check}, which throws to fail the order. */
  public BillingMember(
      String id,
      Map<String, String> addresses,
      Path directory,
      DataSource dataSource,
      IntConsumer check)
      throws SQLException {
    Database database = Database.of(dataSource);
    database.createTables();
    node = LoadedNode.builder(id, addresses, directory).log("failed").start();
    admin = AdminServer.builder(node).address("127.0.0.1:0").token(TOKEN).start();
    database.consume(
        node.log("log"),
        "billing",
        ConsumeOptions.DEFAULT.withSlices(SLICES).withAttempts(1).withDeadLetters("failed"),
        (connection, record) -> {
          int order = Integer.parseInt(record.text());
          check.accept(order);
          try (var insert = connection.prepareStatement("INSERT INTO invoices VALUES (?)")) {
            insert.setInt(1, order);
            insert.execute();
          }
        });
  }

  RaftLogNode node() {
    return node;
  }

  @Override
  public int getAsInt() {
    return admin.address().getPort();
  }

  @Override
  public void close() {
    try (node) {
      admin.close();
    }
  }
}
