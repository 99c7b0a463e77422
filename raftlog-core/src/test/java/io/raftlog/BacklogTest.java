package io.raftlog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("slow")
class BacklogTest {
  private final MemoryStorage storage = new MemoryStorage();

  @Test
  void shouldCountPendingDeadLettersAfterARestart() {
    Message letter =
        Message.of(new byte[1])
            .withHeader(DeadLetter.LOG, "orders".getBytes(UTF_8))
            .withHeader(DeadLetter.SUBSCRIPTION, "a/b".getBytes(UTF_8));
    try (RaftLogNode node = start()) {
      for (int slice = 0; slice < 20; slice++) {
        node.log("failed")
            .appendMessages(
                "dead-letters-" + slice + "/orders/a/b", 0, Collections.nCopies(500, letter))
            .join();
      }
      // A replay copies a forwarded dead letter, but not the copy that another replay has made.
      node.log("failed").append("forwarder", 0, letter).join();
      node.log("failed").append("raftlog-replay-1", 0, letter).join();
    }

    try (RaftLogNode node = start()) {
      assertPending(node, 10_001);
      node.log("failed").trimBefore(4_100).join();
      assertPending(node, 5_901);
      node.log("failed")
          .subscription("replay/orders/a/b", StartAt.offset(9_000), SubscribeOptions.DEFAULT)
          .join()
          .close();
      assertPending(node, 1_001);
    }
  }

  private static void assertPending(RaftLogNode node, long count) {
    assertThat(NodeInternals.of(node).backlog("failed").join().deadLetters())
        .isEqualTo(Map.of("orders", Map.of("a/b", count)));
  }

  private RaftLogNode start() {
    RaftLogNode node =
        RaftLogNode.builder("n1")
            .cluster("test")
            .member("n1", "n1")
            .transport(new MemoryNetwork().transport())
            .storage(storage)
            .log("failed")
            .start();
    await().until(node::isReady);
    return node;
  }

  @Test
  void shouldNotHangOnAClosedNode() {
    RaftLogNode node = start();
    node.log("failed").append("p", 0, new byte[1]).join();
    node.close();

    await().until(NodeInternals.of(node).backlog("failed")::isDone);
  }
}
