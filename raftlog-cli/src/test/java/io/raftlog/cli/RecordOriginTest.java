package io.raftlog.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.ConsumeOptions;
import io.raftlog.DeadLetter;
import io.raftlog.LogOptions;
import io.raftlog.Message;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.AdminServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class RecordOriginTest {
  private static final String REPLAY = "subscriptions replay orders billing retry";
  private static final String WARNING = "cannot carry the original offset";

  @RegisterExtension final TestCluster cluster = new TestCluster();
  private final LogOptions.Builder options =
      LogOptions.builder()
          .heartbeatInterval(Duration.ofMillis(10))
          .electionTimeout(Duration.ofMillis(100));
  private final RaftLogNode node =
      cluster.start(
          TestCluster.singleNode("n1")
              .log("failed", options.build())
              .log("carts", options.build())
              .log("retry", options.maxPayloadBytes(1_100).build())
              .log("orders", options.maxPayloadBytes(1_000).build()));
  private final AdminServer server = cluster.serve(node);
  private final Shell shell = new Shell();
  private final List<String> keys = new CopyOnWriteArrayList<>();

  @BeforeEach
  void start() {
    shell.connectTo(server);
    await().until(node::isReady);
    failAll("orders", "retry");
  }

  @Test
  void shouldKeepTheOriginThroughRetryLogsAndReplays() {
    failAll("retry", "failed");
    append(Message.ofText("tea"));
    awaitEnd("failed", 1);

    for (int round = 1; round <= 2; round++) {
      assertThat(replay(REPLAY)).doesNotContain(WARNING);
      awaitEnd("failed", 1 + round);
    }
    shell.ok("subscriptions replay retry billing failed --yes");
    awaitEnd("failed", 6);

    assertThat(keys).hasSize(9).containsOnly("orders/0");
    assertThat(node.log("failed").read(0, 6).join().records())
        .extracting(record -> DeadLetter.header(record, "raftlog-origin").orElseThrow())
        .containsOnly("orders/0");
  }

  @Test
  void shouldIgnoreHeadersThatAHandlerHasForwarded() {
    append(
        Message.ofText("tea")
            .withTextHeader("raftlog-origin", "carts/7")
            .withTextHeader(DeadLetter.OFFSET, "8")
            .withTextHeader(DeadLetter.REPLAY_OFFSET, "9"));
    awaitEnd("retry", 1);

    replay(REPLAY);
    awaitEnd("retry", 2);

    assertThat(keys).containsExactly("orders/0", "orders/0");
  }

  @Test
  void shouldKeepTheOriginOfARecordAtTheSizeLimit() {
    append(Message.of(new byte[1_000]));
    awaitEnd("retry", 1);

    for (int round = 1; round <= 2; round++) {
      assertThat(replay(REPLAY)).doesNotContain(WARNING);
      awaitEnd("retry", 1 + round);
    }

    assertThat(keys).hasSize(3).containsOnly("orders/0");
  }

  @Test
  void shouldReplayAStoredDeadLetterOfTwoRecords() {
    append(Message.of(new byte[1_000]));
    awaitEnd("retry", 1);
    Message description =
        Message.of(new byte[0])
            .withTextHeader(DeadLetter.LOG, "orders")
            .withTextHeader(DeadLetter.SUBSCRIPTION, "billing")
            .withTextHeader(DeadLetter.OFFSET, "0")
            .withTextHeader(DeadLetter.EXCEPTION, "a bug");
    List<Message> stored = List.of(Message.of(new byte[1_000]), description);
    node.log("failed").appendMessages("dead-letters/orders/billing", 0, stored).join();

    assertThat(replay("subscriptions replay orders billing failed")).contains("1 dead letter ");
    awaitEnd("retry", 2);

    assertThat(keys).containsExactly("orders/0", "orders/0");
  }

  @Test
  void shouldWarnOfCopiesThatLoseTheirOrigin() {
    Message full = Message.ofText("tea");
    while (full.headers().size() < Message.MAX_HEADERS) {
      full = full.withHeader("h", new byte[0]);
    }
    failAll("carts", "failed");
    node.log("carts").append("shop", 0, full).join();
    awaitEnd("failed", 2);
    String command = "subscriptions replay carts billing failed";

    assertThat(replay(command)).contains("too many headers", WARNING);
    awaitEnd("failed", 4);
    assertThat(replay(command + " --all-groups")).contains("all groups " + WARNING);
  }

  /** Runs a replay, and returns its preview. */
  private String replay(String command) {
    String preview = shell.fails(Exit.USAGE, command);
    shell.ok(command + " --yes");
    return preview.replaceAll("\\s+", " ");
  }

  private void failAll(String log, String deadLetters) {
    node.log(log)
        .consume(
            "billing",
            ConsumeOptions.DEFAULT.withAttempts(1).withDeadLetters(deadLetters),
            record -> {
              keys.add(
                  DeadLetter.originalLog(record).orElse(log)
                      + "/"
                      + DeadLetter.originalOffset(record));
              throw new IllegalStateException("the provider timed out");
            });
  }

  private void append(Message message) {
    node.log("orders").append("shop", 0, message).join();
  }

  private void awaitEnd(String log, long offset) {
    await()
        .pollInterval(Duration.ofMillis(10))
        .until(() -> node.log(log).status().endOffset() == offset);
  }
}
