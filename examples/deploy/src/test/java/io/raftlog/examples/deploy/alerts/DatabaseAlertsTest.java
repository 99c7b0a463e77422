package io.raftlog.examples.deploy.alerts;

import static io.raftlog.examples.deploy.alerts.Alert.ofClients;
import static io.raftlog.examples.deploy.alerts.Alert.ofGroup;

import io.raftlog.jdbc.Database;
import io.raftlog.jdbc.Outbox;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Faults of a client's database and outbox, without Spring. */
@AlertScenarios
class DatabaseAlertsTest extends Scenario {
  private static final String RELAY = "outbox/shop";

  private final JdbcConnectionPool pool =
      JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID(), "", "");
  private volatile boolean isDown;
  private Database database;
  private Outbox outbox;

  @BeforeEach
  void openOutbox() throws SQLException {
    database =
        Database.of(
            Interceptor.wrap(
                DataSource.class,
                pool,
                (method, real) -> {
                  if (isDown && method.equals("getConnection")) {
                    throw new SQLException("Connection refused", "08001");
                  }
                  return real.call();
                }));
    database.createTables();
    outbox = database.outbox(orders, "shop");
    awaitState(total(3, "subscription_consumers", RELAY));
    addRow();
    recordIdle(LONG, total(4, "subscription_position", RELAY).and(total(0, "subscription_lag")));
    expectNow();
  }

  @AfterEach
  void closeOutbox() {
    outbox.close();
    pool.dispose();
  }

  @Test
  void shouldRaiseOneAlertForADatabaseOutageAndAnotherForABadRecord() throws Exception {
    isDown = true;
    database.consume(orders, "billing", (connection, record) -> {});
    database.consume(orders, "stock", (connection, record) -> {});
    orders.consume(
        "mails",
        record -> {
          throw new IllegalStateException("bad address");
        });
    recordBusy(
        LONG, total(3, "consumer_blocked", "dependency").and(total(16, "subscription_blocked")));

    assertAlerts(ofClients("DependencyDown"), ofGroup("ConsumerBlocked", "mails"));
  }

  @Test
  void shouldNameTheOutboxIfNothingElseUsesTheDatabase() throws Exception {
    isDown = true;
    recordBusy(LONG, total(4, "subscription_blocked", RELAY));

    assertAlerts(ofGroup("OutboxBlocked", RELAY));
  }

  @Test
  void shouldReportAStoppedRelayWithAndWithoutOtherProducers() throws Exception {
    outbox.close();
    addRow();
    recordIdle(LONG, total(0, "subscription_consumers", RELAY));
    expectNow(ofGroup("OutboxStopped", RELAY));
    append(orders).join();
    recordBusy(LONG, scrape -> scrape.sum("subscription_lag", RELAY) >= 4);

    assertAlerts(ofGroup("OutboxStopped", RELAY));
  }

  @Test
  void shouldReportRowsThatWaitForAPausedRelay() throws Exception {
    orders.pause(RELAY).join();
    awaitState(
        total(4, "subscription_paused", RELAY)
            .and(total(0, "subscription_outbox_age_seconds"))
            .and(scrape -> !outbox.status().isRelaying()));
    addRow();
    recordBusy(65, scrape -> scrape.sum("subscription_outbox_age_seconds") > 0);

    assertAlerts(ofGroup("OutboxBehind", RELAY));
  }

  private void addRow() throws SQLException {
    try (Connection connection = pool.getConnection()) {
      connection.setAutoCommit(false);
      outbox.add(connection, ORDER);
      connection.commit();
    }
  }
}
