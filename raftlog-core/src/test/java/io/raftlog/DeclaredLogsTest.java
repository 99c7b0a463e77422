package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.internal.cluster.GossipInbox;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests members whose builders declare different logs. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class DeclaredLogsTest {
  private final ElasticCluster cluster = new ElasticCluster();

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldServeACanarysLogAndHideItOnTheOtherMembers() throws Exception {
    cluster.bootstrap("a", "b", "c");

    restart("a", "orders", "audit").awaitReady(SOON);

    RaftLog audit = cluster.node("a").log("audit");
    assertThat(audit.status().formed()).isTrue();
    get(audit.append("p", 0, bytes("x")));
    assertThat(cluster.node("b").findLog("audit")).isEmpty();
    soon(() -> audit.status().role() == LogStatus.Role.LEADER);
    cluster.create("b", "created");
  }

  @Test
  void shouldServeADroppedLogOnItsLastMemberAndKeepItsRecords() throws Exception {
    cluster.logs = List.of("orders", "audit");
    cluster.bootstrap("a", "b", "c");
    restart("a", "orders").awaitReady(SOON);
    restart("b", "orders").awaitReady(SOON);

    get(cluster.node("c").log("audit").append("p", 0, bytes("x")));
    restart("c", "orders").awaitReady(SOON);
    restart("a", "orders", "audit").awaitReady(SOON);

    assertThat(get(cluster.node("a").log("audit").endOffset(Consistency.LINEARIZABLE)))
        .isEqualTo(1);
  }

  @Test
  void shouldNameBothLogsIfTheOnlyLogIsMisspelled() {
    cluster.bootstrap("a", "b", "c");

    RaftLogNode canary = restart("a", "ordres");

    await()
        .atMost(SOON)
        .untilAsserted(
            () ->
                assertThatThrownBy(() -> canary.awaitReady(Duration.ofMillis(50)))
                    .hasMessageContaining("adds the logs [ordres] and drops [orders]"));
  }

  @Test
  void shouldBecomeReadyIfTheBuildersDifferAtTheFirstStart() {
    cluster.startEmpty("a", "b", "c");
    cluster.logs = List.of("orders", "audit");
    cluster.startEmpty("b", "a", "c");
    cluster.logs = List.of("orders", "mails");
    cluster.startEmpty("c", "a", "b");

    cluster.awaitReady();
  }

  @Test
  void shouldStopPollingOnceTheBuildersAreEqual() throws Exception {
    try (TestCluster idle = TestCluster.started(3)) {
      AtomicInteger gossip = new AtomicInteger();
      idle.network.rule(
          (from, to, frame) -> {
            gossip.addAndGet(GossipInbox.isGossip(frame) ? 1 : 0);
            return ChaosNetwork.Fate.DELIVER;
          });

      idle.stop("n1");
      idle.start("n1").awaitReady(SOON);

      assertThat(gossip).hasPositiveValue();
      await().atMost(SOON).during(Duration.ofSeconds(2)).until(() -> gossip.getAndSet(0) == 0);
    }
  }

  private RaftLogNode restart(String id, String... logs) {
    cluster.stop(id);
    cluster.logs = List.of(logs);
    return cluster.start(id);
  }
}
