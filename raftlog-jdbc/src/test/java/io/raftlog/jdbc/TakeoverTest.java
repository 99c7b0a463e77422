package io.raftlog.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ClientRights;
import io.raftlog.ConsumerFeed;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.junit.TestCluster;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.lang.reflect.InvocationTargetException;
import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that relays and consumers fail over or recover when an instance lacks a database connection
 * or a permission. These tests wait for real timeouts.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class TakeoverTest extends DatabaseFixture {
  @Override
  String createDatabase() {
    return "jdbc:h2:mem:" + UUID.randomUUID();
  }

  @Override
  String createOtherDatabase() {
    return createDatabase();
  }

  @BeforeEach
  void waitLonger() {
    cluster.close();
    cluster =
        closeLater(
            TestCluster.builder().nodes(1).log("orders").timeout(Duration.ofMinutes(1)).start());
    log = cluster.log();
  }

  @Test
  void shouldMoveTheRelayAndTheSlicesFromAnInstanceWhosePoolNeverResponds() throws Exception {
    Outbox sick = closeLater(db.outbox(log, "shop"));
    ConsumerFeed sickFeed = startBilling(QUICK.withSlices(4));
    append(items(0, 20));
    assertBilled(items(0, 20));
    cluster.await(() -> sick.status().isRelaying());
    db = Database.of(closeLater(new FaultyPool(url, 1)).dataSource());
    useClientIf(true);
    Outbox healthy = closeLater(db.outbox(log, "shop"));
    startBilling(QUICK.withSlices(4));
    cluster.await(() -> sickFeed.status().slices().size() == 2);

    pool.free.acquire();
    append(items(20, 40));
    add(healthy, "40");

    cluster.await(() -> healthy.status().relayed() == 1);
    assertBilled(items(0, 41));
    assertThat(sick.status().problem()).contains("cannot connect");
    assertThat(sickFeed.status().problem()).contains("cannot connect");
    pool.free.release();
    cluster.await(() -> sick.status().problem().isEmpty());
  }

  @Test
  void shouldMoveTheRelayAndTheSlicesFromAnInstanceWhoseConnectionsAreSilent() throws Exception {
    Outbox sick = closeLater(db.outbox(log, "shop"));
    ConsumerFeed sickFeed = startBilling(QUICK.withSlices(4));
    cluster.await(() -> sick.status().isRelaying());
    db = Database.of(closeLater(new FaultyPool(url, 1)).dataSource());
    useClientIf(true);
    Outbox healthy = closeLater(db.outbox(log, "shop"));
    startBilling(QUICK.withSlices(4));
    cluster.await(() -> sickFeed.status().slices().size() == 2);

    // The pool still provides connections, but each of them exceeds its network timeout.
    pool.hook =
        (call, physical) -> {
          if (call.equals("commit")) {
            physical.close();
            throw new SQLException("I/O error", "08006", new SocketTimeoutException());
          }
        };
    append(items(0, 20));
    add(healthy, "20");

    cluster.await(() -> healthy.status().relayed() == 1);
    assertBilled(items(0, 21));
    assertThat(sick.status().problem()).contains("cannot connect");
    pool.hook = (call, physical) -> {};
    cluster.await(() -> sick.status().problem().isEmpty());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldReportAnUnreachableDatabaseBehindALazyProxy(boolean usesFramework) throws Exception {
    DataSource lazy = FaultyPool.proxy(DataSource.class, (self, method, none) -> lazyConnection());
    db = Database.of(lazy);
    if (usesFramework) {
      db =
          db.withTransactions(
              work -> {
                try (Connection connection = lazy.getConnection()) {
                  work.run(connection);
                  connection.commit();
                }
              });
    }
    ConsumerFeed feed = startBilling(QUICK);
    append("a");
    assertBilled("a");

    pool.isDown = true;
    append("b", "c");

    awaitBlocked(feed, "cannot connect");
    pool.isDown = false;
    assertBilled("a", "b", "c");
  }

  /** Returns a connection that borrows from the pool only when it is first used. */
  private Connection lazyConnection() {
    AtomicReference<Connection> target = new AtomicReference<>();
    return FaultyPool.proxy(
        Connection.class,
        (self, method, arguments) -> {
          if (target.get() == null) {
            if (method.getName().equals("close")) {
              return null;
            }
            try {
              target.set(pool.dataSource().getConnection());
            } catch (SQLException e) {
              throw new SQLException("the connection was refused", "08001", e);
            }
          }
          try {
            return method.invoke(target.get(), arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        });
  }

  @Test
  void shouldRelayOnceItsMissingPermissionIsGranted() throws Exception {
    AtomicReference<ClientRights> rights =
        new AtomicReference<>(ClientRights.of("shop").allow(ClientRights.Action.READ, "orders"));
    MemoryNetwork network = new MemoryNetwork();
    RaftLogNode member =
        closeLater(
            RaftLogNode.builder("n1")
                .cluster("test")
                .member("n1", "in-memory")
                .transport(network.transport())
                .storage(new MemoryStorage())
                .log("orders")
                .start());
    member.serveClients(network.listen(), token -> Optional.of(rights.get()));
    RaftLogClient client =
        closeLater(
            RaftLogClient.builder().cluster("test").token("any").transport(network.dial()).start());
    Outbox outbox = closeLater(db.outbox(client.log("orders"), "shop"));
    add(outbox, "a");
    cluster.awaitAsserted(() -> assertThat(outbox.status().problem()).contains("permission"));

    rights.set(
        rights
            .get()
            .allow(ClientRights.Action.SUBSCRIBE, "orders", "outbox/shop")
            .allow(ClientRights.Action.APPEND, "orders", "outbox/shop"));

    cluster.await(() -> outbox.status().relayed() == 1);
    cluster.awaitAsserted(() -> assertThat(outbox.status().problem()).isEmpty());
  }

  private void add(Outbox outbox, String item) throws SQLException {
    Connection connection = transaction();
    outbox.add(connection, message(item));
    connection.commit();
  }
}
