package io.raftlog.documents;

import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.GroupStatus;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.AdminServer;
import io.raftlog.harness.ReplayCalls;
import io.raftlog.jdbc.Database;
import io.raftlog.junit.TestCluster;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import javax.sql.DataSource;

/**
 * Three in-memory members, each with a transactional consumer that writes an invoice for each
 * order. The operator uses n1, which never restarts. Owned by one thread.
 */
final class BillingCluster implements AutoCloseable {
  static final String GROUP = "billing";
  static final Duration LIMIT = Duration.ofSeconds(60);

  private static final LogOptions OPTIONS =
      LogOptions.builder()
          .electionTimeout(Duration.ofMillis(500))
          .heartbeatInterval(Duration.ofMillis(50))
          .build();

  private final DataSource dataSource;
  private final TestCluster cluster;
  private final AdminServer admin;
  private final Map<String, ConsumerFeed> feeds = new TreeMap<>();
  private ConsumeOptions options;
  private volatile IntPredicate bug = order -> false;

  BillingCluster(DataSource dataSource, int slices, int maxBatch) throws SQLException {
    this.dataSource = dataSource;
    Database.of(dataSource).createTables();
    options =
        ConsumeOptions.DEFAULT
            .withSlices(slices)
            .withMaxBatch(maxBatch)
            .withDeadLetters("failed")
            .withAttempts(1)
            .withBackoff(Duration.ofMillis(1), Duration.ofMillis(100))
            .withLease(Duration.ofSeconds(1))
            .withCommitInterval(Duration.ofMillis(10));
    cluster =
        TestCluster.builder()
            .nodes(3)
            .log("orders", OPTIONS)
            .log("failed", OPTIONS)
            .timeout(LIMIT)
            .start();
    admin =
        AdminServer.builder(cluster.node("n1"))
            .address("127.0.0.1:0")
            .token(DrillService.TOKEN)
            .start();
    cluster.onStart(this::consume);
    cluster.await("the group's creation", () -> !orders().groups().isEmpty());
  }

  private void consume(RaftLogNode node) {
    feeds.put(
        node.id().value(),
        Database.of(dataSource).consume(node.log("orders"), GROUP, options, this::bill));
  }

  private void bill(Connection connection, LogRecord record) throws SQLException {
    int order = Integer.parseInt(record.text());
    try (var insert = connection.prepareStatement("INSERT INTO invoices VALUES (?, ?)")) {
      insert.setInt(1, order);
      insert.setLong(2, record.offset());
      insert.execute();
    }
    if (bug.test(order)) {
      throw new IllegalStateException("a bug in the handler");
    }
  }

  /** Makes the handlers of all instances fail for the matching order ids. */
  void failFor(IntPredicate orders) {
    bug = orders;
  }

  RaftLog orders() {
    return cluster.node("n1").log("orders");
  }

  RaftLog deadLetters() {
    return cluster.node("n1").log("failed");
  }

  GroupStatus group() {
    return orders().groups().stream()
        .filter(group -> group.name().equals(GROUP))
        .findAny()
        .orElseThrow();
  }

  /** Returns the problem in each instance's status. */
  List<String> problems() {
    return feeds.values().stream().map(feed -> feed.status().problem()).toList();
  }

  void restart(String id, boolean crashes) {
    if (!crashes) {
      cluster.stop(cluster.node(id));
    }
    cluster.restart(cluster.node(id));
  }

  /** Replaces the consumers one after another, as a rolling update does. */
  void changeSlices(int slices) {
    options = options.withSlices(slices);
    for (RaftLogNode node : cluster.nodes()) {
      feeds.get(node.id().value()).close();
      consume(node);
    }
  }

  /** Makes the calls of a plain {@code replay --yes}, and returns the preview's JSON. */
  String replay() throws IOException, InterruptedException {
    return new ReplayCalls(admin.address().getPort(), DrillService.TOKEN)
        .replay("orders", GROUP, "failed");
  }

  @Override
  public void close() {
    try (cluster) {
      admin.close();
    }
  }
}
