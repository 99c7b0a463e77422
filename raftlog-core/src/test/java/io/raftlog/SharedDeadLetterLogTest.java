package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts a dead-letter log that also has other records, after it has forgotten its writer. */
@Tag("slow")
@Timeout(60)
class SharedDeadLetterLogTest {
  private static final String BOOKMARK = "replay/orders/billing";
  private static final int MAX_PRODUCERS = 8;

  private final MemoryStorage storage = new MemoryStorage();

  @ParameterizedTest
  @ValueSource(strings = {"orders", "not-the-source"})
  void shouldCountAndKeepADeadLetterBetweenOtherRecords(String configuredLog) {
    writeDeadLetterBetweenOtherRecords();

    try (RaftLogNode node = start(configuredLog)) {
      RaftLog failed = node.log("failed");
      get(failed.endOffset(Consistency.LINEARIZABLE));
      assertThat(get(NodeInternals.of(node).backlog("failed")).deadLetters())
          .isEqualTo(Map.of("orders", Map.of("billing", 1L)));

      get(failed.changeRetention(Retention.ofAge(Duration.ofMillis(1))));

      soon(() -> failed.status().startOffset() > 0);
      assertThat(failed.status().startOffset()).isEqualTo(1);
    }
  }

  @Test
  void shouldAdvanceABookmarkThatHasNoDeadLetterLeft() {
    writeDeadLetterBetweenOtherRecords();

    try (RaftLogNode node = start("orders")) {
      RaftLog failed = node.log("failed");
      get(get(failed.subscription(BOOKMARK)).commit(2));
      get(failed.trimBefore(2));
    }

    try (RaftLogNode node = start("orders")) {
      RaftLog failed = node.log("failed");
      long end = get(failed.endOffset(Consistency.LINEARIZABLE));
      get(failed.changeRetention(Retention.NEEDED));

      soon(() -> failed.status().startOffset() == end);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"replay/tenant-7/january", "replay/failed/january"})
  void shouldNotMoveAnOrdinarySubscriptionThatIsNamedLikeABookmark(String name) {
    try (RaftLogNode node = start("orders")) {
      RaftLog log = node.log("failed");
      appendOtherRecords(log, 3);
      get(get(log.subscription(name)).commit(1));
      get(get(log.subscription("workers")).commit(3));

      get(log.changeRetention(Retention.NEEDED));

      soon(() -> log.status().startOffset() > 0);
      assertThat(log.subscriptions())
          .containsExactly(
              new SubscriptionStatus(name, 1, 2), new SubscriptionStatus("workers", 3, 0));
    }
  }

  /** Leaves one dead letter at offset 1. */
  private void writeDeadLetterBetweenOtherRecords() {
    try (RaftLogNode node = start("orders")) {
      RaftLog failed = node.log("failed");
      get(failed.append("first", 0, new byte[1]));
      get(node.log("orders").append("shop", 0, new byte[1]));
      ConsumerFeed feed =
          node.log("orders")
              .consume(
                  "billing",
                  ConsumeOptions.DEFAULT.withAttempts(1).withDeadLetters("failed"),
                  record -> {
                    throw new IOException();
                  });
      soon(() -> feed.status().deadLetters() == 1);
      soon(() -> failed.subscriptions().isEmpty());
    }
    try (RaftLogNode node = start("orders")) {
      // Eviction has the effects of expiry, and needs no waiting.
      appendOtherRecords(node.log("failed"), 2 * MAX_PRODUCERS);
    }
  }

  private static void appendOtherRecords(RaftLog log, int count) {
    for (int i = 0; i < count; i++) {
      // In so small a table, the renewals of open producers would evict a new producer.
      try (Producer producer = get(log.producer("other-" + i))) {
        get(producer.append(new byte[1]));
      }
    }
  }

  private RaftLogNode start(String logId) {
    RaftLogNode node =
        RaftLogNode.builder("alone")
            .cluster("shop")
            .member("alone", "in-memory")
            .transport(new MemoryNetwork().transport())
            .storage(storage)
            .log(logId)
            .log("failed", TestCluster.fast().maxProducers(MAX_PRODUCERS).build())
            .start();
    soon(node::isReady);
    return node;
  }
}
