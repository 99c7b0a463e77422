package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.TestCluster.LOG;

import io.raftlog.ConsumerStatus.OutboxBacklog;
import io.raftlog.internal.shared.ConsumerInternals;
import io.raftlog.internal.shared.LogReport;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The backlog that a consumer publishes reaches every member. */
@Tag("slow")
class OutboxBacklogsTest {
  private final ServedCluster cluster = new ServedCluster(TestCluster.CALM);

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldShowTheCountWithTheOldestRowUntilItIsWithdrawn() {
    ConsumeOptions options = ConsumeOptions.DEFAULT.withLease(Duration.ofSeconds(1));
    cluster.rights.put("shop", ClientRights.of("shop").allowAll("*"));
    ConsumerFeed onClient =
        cluster.client("c1", "shop", "n1").log(LOG).consume("outbox/shop", options, record -> {});
    ConsumerFeed onMember =
        cluster.node("n2").log(LOG).consume("outbox/shop", options, record -> {});
    RaftLog observer = cluster.node("n3").log(LOG);
    OutboxBacklog old = new OutboxBacklog(12, 3, Duration.ofSeconds(40));
    OutboxBacklog empty = new OutboxBacklog(0, 0, Duration.ZERO);

    ConsumerInternals.of(onMember).setOutboxBacklog(empty);
    soon(() -> LogReport.outboxesOf(observer.consumers()).equals(Map.of("outbox/shop", empty)));
    ConsumerInternals.of(onClient).setOutboxBacklog(old);
    soon(() -> LogReport.outboxesOf(observer.consumers()).equals(Map.of("outbox/shop", old)));

    ConsumerInternals.of(onClient).setOutboxBacklog(null);
    onMember.close();
    soon(() -> LogReport.outboxesOf(observer.consumers()).isEmpty());
  }
}
