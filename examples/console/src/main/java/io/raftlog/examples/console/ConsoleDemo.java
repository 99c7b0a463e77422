package io.raftlog.examples.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.ConsumeOptions;
import io.raftlog.DeadLetter;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.jdbc.Database;
import io.raftlog.jdbc.Outbox;
import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;

/**
 * Runs a small shop until the process is stopped. Orders reach their log through an outbox. The
 * group {@code billing} fails on a few orders, and the group {@code shipping} cannot keep up.
 */
public final class ConsoleDemo {
  private static final int FIRST_ORDER = 1_000;
  private static final int INITIAL_ORDERS = 300;
  private static final Set<Long> UNBILLED_OFFSETS = Set.of(42L, 117L, 203L);
  private static final List<String> TEAS = List.of("Assam", "Sencha", "Oolong", "Earl Grey");

  private ConsoleDemo() {}

  /** Starts the shop, and prints how to open the console. */
  public static void main(String[] arguments) throws Exception {
    DemoCluster cluster = DemoCluster.start(List.of("orders", "reminders", "failed"));
    cluster.nodes().forEach(ConsoleDemo::startConsumers);

    DataSource pool = JdbcConnectionPool.create("jdbc:h2:mem:shop", "", "");
    Database database = Database.of(pool);
    database.createTables();
    RaftLogNode node = cluster.nodes().get(0);
    try (Outbox orders = database.outbox(node.log("orders"), "checkout");
        Outbox reminders = database.outbox(node.log("reminders"), "reviews")) {
      int number = FIRST_ORDER;
      while (number < FIRST_ORDER + INITIAL_ORDERS) {
        placeOrder(number++, pool, orders, reminders);
      }
      cluster.printAccess();
      System.out.println("\nWhy was order-1042 not billed? Trace that key in the log \"orders\".");
      System.out.println("Press Ctrl+C to stop.");
      while (node.isAlive()) {
        placeOrder(number++, pool, orders, reminders);
        boolean isRush = number % 100 < 70;
        Thread.sleep(isRush ? 100 : 500);
      }
    }
  }

  private static void startConsumers(RaftLogNode node) {
    RaftLog orders = node.log("orders");
    ConsumeOptions sliced = ConsumeOptions.DEFAULT.withSlices(6);
    orders.consume("billing", sliced.withAttempts(2).withDeadLetters("failed"), ConsoleDemo::bill);
    orders.consume("shipping", sliced, record -> Thread.sleep(1_400));
    node.log("reminders").consume("mails", record -> Thread.sleep(5));
  }

  /**
   * Bills an order, but fails at a few fixed offsets. A record replayed from the dead-letter log
   * has a new offset, so it succeeds.
   */
  private static void bill(LogRecord order) {
    if (UNBILLED_OFFSETS.contains(order.offset())) {
      throw new IllegalStateException(
          "cannot charge the card",
          new SocketTimeoutException("the payment provider did not respond within 5 s"));
    }
    DeadLetter.header(order, DeadLetter.REPLAY_OFFSET)
        .ifPresent(offset -> System.out.println("Billed the replayed order of offset " + offset));
  }

  private static void placeOrder(int number, DataSource pool, Outbox orders, Outbox reminders)
      throws SQLException {
    String json =
        "{\"order\":%s,\"customer\":\"c-%s\",\"items\":[{\"tea\":\"%s\",\"grams\":%s}]}"
            .formatted(number, number % 37, TEAS.get(number % TEAS.size()), 50 + number % 5 * 50);
    Message order =
        Message.of(json.getBytes(UTF_8))
            .withKey(("order-" + number).getBytes(UTF_8))
            .withHeader("content-type", "application/json".getBytes(UTF_8));
    try (Connection connection = pool.getConnection()) {
      connection.setAutoCommit(false);
      orders.add(connection, order);
      reminders.add(connection, order, Instant.now().plus(Duration.ofMinutes(1)));
      connection.commit();
    }
  }
}
