package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.ElasticCluster.thrown;
import static io.raftlog.LogFailedException.Reason.LOG_DELETED;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Logs that are created and deleted at run time. */
class CreatedLogsTest {
  private final ElasticCluster cluster = new ElasticCluster();

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldGiveConcurrentCallersOneLogWithOneSetOfOptions() {
    cluster.bootstrap("a", "b", "c");
    var first =
        cluster
            .node("a")
            .createLog(
                "t",
                TestCluster.fast()
                    .retention(new Retention(Duration.ofDays(1), 1, 2, Long.MAX_VALUE))
                    .build());
    var second =
        cluster
            .node("b")
            .createLog(
                "t",
                TestCluster.fast()
                    .retention(new Retention(Duration.ofDays(2), 3, 4, Long.MAX_VALUE))
                    .build());

    assertThat(get(get(first).append("p", 0, bytes("x"))).offset()).isZero();
    assertThat(get(get(second).append("p", 1, bytes("y"))).offset()).isEqualTo(1);
    assertThat(cluster.create("c", "t").retention())
        .isEqualTo(get(first).retention())
        .isEqualTo(get(second).retention())
        .isNotEqualTo(Retention.FOREVER);
    assertThat(cluster.node("c").logs()).containsExactly("orders", "t");
    assertThat(cluster.create("c", "orders")).isSameAs(cluster.log("c"));
  }

  @Test
  void shouldNeedOnlyAMajorityEvenForTheFirstLog() {
    cluster.bootstrap("a", "b", "c");
    cluster.stop("c");
    get(cluster.create("a", "t").append("p", 0, bytes("x")));
    cluster.stop("a");

    cluster.start("c");

    soon(() -> cluster.node("c").logs().contains("t"));
    assertThat(get(cluster.node("c").log("t").append("p", 1, bytes("y"))).offset()).isEqualTo(1);
  }

  @Test
  void shouldRecreateADeletedLogEvenOnANodeThatWasDown() {
    cluster.bootstrap("a", "b", "c");
    get(cluster.create("c", "t").append("p", 0, bytes("old")));
    RaftLog old = cluster.create("b", "t");
    Feed feed = old.subscribe(StartAt.earliest(), record -> {});
    cluster.stop("c");

    get(cluster.node("a").deleteLog("t"));

    assertThat(cluster.node("a").logs()).containsExactly("orders");
    assertThat(cluster.node("a").findLog("t")).isEmpty();
    assertThat(cluster.node("a").findLog("orders")).containsSame(cluster.log("a"));
    assertThat(failure(feed.ended(), LogFailedException.class))
        .hasMessageContaining("deleted")
        .returns(LOG_DELETED, LogFailedException::reason);
    assertThat(get(cluster.create("b", "t").append("p", 0, bytes("new"))).offset()).isZero();
    assertThat(failure(old.append("p", 1, bytes("late")), LogFailedException.class).reason())
        .isEqualTo(LOG_DELETED);
    cluster.start("c");
    ReadResult read =
        get(
            cluster
                .create("c", "t")
                .read(0, ReadOptions.DEFAULT.withConsistency(Consistency.LINEARIZABLE)));
    assertThat(read.records()).map(TestCluster::text).containsExactly("p:0=new");
    cluster.awaitReady();
  }

  @Test
  void shouldReopenCreatedLogsAtStartupAndRecoverThemAfterADiskWipe() {
    cluster.logs = List.of();
    cluster.bootstrap("a", "b", "c");
    String longest = "x".repeat(64);
    get(cluster.create("c", longest).append("p", 0, bytes("x")));

    cluster.stop("c");
    assertThat(cluster.start("c").logs()).containsExactly(longest);
    cluster.stop("c");
    cluster.startEmpty("c", "a");
    cluster.awaitReady();

    assertThat(cluster.node("c").log(longest).status().voting()).isTrue();
    assertThat(cluster.node("c").log(longest).status().endOffset()).isEqualTo(1);
  }

  @Test
  void shouldRejectInvalidNamesAndFailWaitingCallsOnClose() {
    RaftLogNode node = cluster.startEmpty("a", "b");
    assertThatThrownBy(() -> node.createLog("a/b")).hasMessageContaining("1 to 64");
    assertThatThrownBy(() -> node.createLog("_raftlog.catalog")).hasMessageContaining("reserved");
    assertThatThrownBy(() -> node.deleteLog("orders")).hasMessageContaining("builder");
    var waiting = node.createLog("t");

    node.close();

    failure(waiting, NodeClosedException.class);
    failure(node.deleteLog("t"), NodeClosedException.class);
  }

  @Test
  void shouldRejectAStartWhoseBuilderNamesACreatedLog() {
    cluster.bootstrap("a");
    cluster.create("a", "t");
    cluster.stop("a");
    cluster.logs = List.of("orders", "t");

    assertThatThrownBy(() -> cluster.start("a"))
        .isInstanceOf(NodeStartException.class)
        .hasMessageContaining("createLog");
  }

  /** Uses TestCluster, whose storage and transport lack the optional cluster management methods. */
  @Test
  void shouldDeleteALogWhenTheDisksAreFull() {
    try (TestCluster plain = TestCluster.started(1)) {
      RaftLogNode node = plain.node("n1");
      plain.disk("n1").log("_raftlog.catalog").fillTo(DiskSpace.Level.EXHAUSTED);
      get(get(node.createLog("t")).append("p", 0, bytes("x")));

      get(node.deleteLog("t"));

      assertThat(thrown(node.members().add("n2", "elsewhere")))
          .hasMessageContaining("Transport.setMembers");
      plain.kill("n1");
      assertThat(plain.start("n1").logs()).containsExactly("orders");
    }
  }
}
