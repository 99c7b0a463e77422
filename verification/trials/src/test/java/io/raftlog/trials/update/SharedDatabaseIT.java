package io.raftlog.trials.update;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.Consistency;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.harness.FreePorts;
import io.raftlog.harness.ReplayCalls;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs transactional consumers of this build and of the last release in one group, on one database.
 * Both builds write dead letters, replay them and apply the copies.
 */
@EnabledIfSystemProperty(
    named = "earlier",
    matches = ".+",
    disabledReason = EarlierBuild.NONE_GIVEN)
class SharedDatabaseIT {
  private static final List<String> IDS = List.of("n1", "n2", "n3");

  @TempDir Path directory;
  private URLClassLoader earlier;
  private final ClassLoader current = getClass().getClassLoader();
  private final Map<String, String> addresses = FreePorts.addressesFor(IDS);
  private final Map<String, AutoCloseable> members = new TreeMap<>();
  private final JdbcConnectionPool pool =
      JdbcConnectionPool.create(
          "jdbc:h2:mem:%s;LOCK_TIMEOUT=30000".formatted(UUID.randomUUID()), "", "");

  /** The members whose handlers have failed an order since the bug was last introduced. */
  private final Set<String> failedMembers = ConcurrentHashMap.newKeySet();

  private volatile boolean hasBug;
  private int orders;

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable member : members.values()) {
      member.close();
    }
    pool.dispose();
    if (earlier != null) {
      earlier.close();
    }
  }

  @Test
  void shouldBillEachOrderOnceWhicheverBuildFailsOrReplaysIt() throws Exception {
    earlier = EarlierBuild.classLoader();
    pool.setMaxConnections(30);
    try (Connection connection = pool.getConnection();
        var statement = connection.createStatement()) {
      statement.execute("CREATE TABLE invoices (id INT)");
    }
    // The last release creates the tables.
    start("n2", earlier);
    start("n3", earlier);
    start("n1", current);

    failOrdersOnAllMembers();
    replayAndCheck("n2");

    failOrdersOnAllMembers();
    start("n2", current);
    replayAndCheck("n1");

    failOrdersOnAllMembers();
    start("n2", earlier);
    replayAndCheck("n3");

    failOrdersOnAllMembers();
    start("n2", current);
    start("n3", current);
    replayAndCheck("n1");
  }

  private void start(String id, ClassLoader build) throws Exception {
    if (members.containsKey(id)) {
      members.remove(id).close();
    }
    IntConsumer check =
        order -> {
          if (hasBug && order % 5 == 0) {
            failedMembers.add(id);
            throw new IllegalStateException("a bug in the handler");
          }
        };
    Object member =
        build
            .loadClass(BillingMember.class.getName())
            .getConstructors()[0]
            .newInstance(id, addresses, directory, pool, check);
    members.put(id, (AutoCloseable) member);
  }

  /** Appends orders, with and without keys, until each member has failed some. */
  private void failOrdersOnAllMembers() {
    failedMembers.clear();
    hasBug = true;
    waiting()
        .until(
            () -> {
              List<Message> batch = new ArrayList<>();
              for (int id = orders; id < orders + 5 * BillingMember.SLICES; id++) {
                Message order = Message.ofText(String.valueOf(id));
                batch.add(id % 2 == 0 ? order : order.withTextKey("key" + id));
              }
              log().appendMessages("shop", orders, batch).join();
              orders += batch.size();
              awaitCommitted();
              return failedMembers.containsAll(IDS);
            });
    hasBug = false;
  }

  private void replayAndCheck(String id) throws SQLException {
    assertThat(invoicedOrders()).hasSizeLessThan(orders);
    int port = ((IntSupplier) members.get(id)).getAsInt();
    ReplayCalls endpoint = new ReplayCalls(port, BillingMember.TOKEN);
    // The restart of a member can leave a log without a leader for a moment.
    waiting()
        .ignoreException(IOException.class)
        .untilAsserted(() -> endpoint.replay("log", "billing", "failed"));
    awaitCommitted();

    assertThat(invoicedOrders()).isEqualTo(IntStream.range(0, orders).boxed().toList());
  }

  private void awaitCommitted() {
    long end = log().endOffset(Consistency.LINEARIZABLE).join();
    waiting()
        .untilAsserted(
            () ->
                assertThat(log().subscriptions())
                    .as("%s", log().consumers())
                    .anyMatch(group -> group.name().equals("billing") && group.position() >= end));
  }

  private RaftLog log() {
    return ((BillingMember) members.get("n1")).node().log("log");
  }

  private List<Integer> invoicedOrders() throws SQLException {
    List<Integer> ids = new ArrayList<>();
    try (Connection connection = pool.getConnection();
        var statement = connection.createStatement();
        var rows = statement.executeQuery("SELECT id FROM invoices ORDER BY id")) {
      while (rows.next()) {
        ids.add(rows.getInt(1));
      }
    }
    return ids;
  }

  private static ConditionFactory waiting() {
    return await().pollInSameThread().atMost(Duration.ofSeconds(60));
  }
}
