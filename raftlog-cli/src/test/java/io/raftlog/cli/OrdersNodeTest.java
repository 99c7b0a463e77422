package io.raftlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.LogOptions;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.AdminServer;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A node with the logs "orders" and "failed", and a consumer group "mails" that fails on payloads
 * that begin with "bad".
 */
abstract class OrdersNodeTest {
  static final String GROUP = " orders mails failed ";
  static final ConsumeOptions ONE_ATTEMPT =
      ConsumeOptions.DEFAULT.withAttempts(1).withDeadLetters("failed");
  static final String READ_ONLY_TOKEN = "fedcba9876543210";
  private static final LogOptions OPTIONS =
      LogOptions.builder()
          .electionTimeout(Duration.ofMillis(100))
          .heartbeatInterval(Duration.ofMillis(10))
          .build();

  @RegisterExtension final TestCluster cluster = new TestCluster();
  final Shell shell = new Shell();
  final RaftLogNode node =
      cluster.start(
          configure(
              TestCluster.singleNode("n1")
                  .log("orders", OPTIONS)
                  .log("failed", OPTIONS)
                  .log("parked", OPTIONS)));
  final RaftLog orders = node.log("orders");
  final RaftLog failed = node.log("failed");
  final List<String> handled = new CopyOnWriteArrayList<>();
  volatile boolean isFixed;
  private final AdminServer server =
      cluster.serve(TestCluster.endpoint(node).readOnlyToken(READ_ONLY_TOKEN));
  private final String address = TestCluster.address(server);
  final Endpoint endpoint =
      new Endpoint(URI.create("http://" + address), Shell.TOKEN, null, Duration.ofSeconds(30));

  /** Lets a subclass change the node's settings. Runs before the subclass is initialized. */
  RaftLogNode.Builder configure(RaftLogNode.Builder builder) {
    return builder;
  }

  @BeforeEach
  void start() {
    shell.environment.put("RAFTLOG_NODES", address);
    until(node::isReady);
  }

  final ConsumerFeed consume(ConsumeOptions options) {
    return orders.consume(
        "mails",
        options,
        record -> {
          String text = new String(record.payloadBytes(), UTF_8);
          if (!isFixed && text.startsWith("bad")) {
            throw new IllegalStateException("cannot send", new IOException("mailbox full"));
          }
          handled.add(text);
        });
  }

  static void awaitCaughtUp(RaftLog log, String group) {
    until(
        () ->
            log.subscriptions().stream()
                .anyMatch(each -> each.name().equals(group) && each.lag() == 0));
  }

  static void until(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofSeconds(30)).until(condition);
  }
}
