package io.raftlog.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.AppendResult;
import io.raftlog.LogRecord;
import io.raftlog.NodeClosedException;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@RaftLogCluster(logs = {"orders", "bills"})
@Execution(ExecutionMode.CONCURRENT)
class RaftLogClusterTest {
  private static final List<TestCluster> CLUSTERS = new CopyOnWriteArrayList<>();

  @BeforeEach
  void appendFirstOrder(TestCluster cluster) {
    CLUSTERS.add(cluster);
    assertThat(cluster.records()).as("records of other tests").isEmpty();
    cluster.await(append(cluster.log(), 0));
  }

  @AfterAll
  static void checkThatAllAreClosed() {
    assertThat(CLUSTERS).allSatisfy(cluster -> assertThat(cluster.nodes()).isEmpty());
  }

  @Test
  void shouldFailOverAClientWhoseNodeIsKilled(TestCluster cluster) {
    RaftLogClient client = cluster.addClient();
    Producer producer = cluster.await(client.log("orders").producer("p"));
    RaftLogNode first = cluster.memberOf(client);

    cluster.kill(first);
    cluster.await(producer.append(new byte[1]));

    assertThat(cluster.memberOf(client)).isNotSameAs(first);
    assertThat(cluster.records()).hasSize(2);
  }

  @Test
  @RaftLogCluster(indexKeys = "tenant-*")
  void shouldIndexTheKeysOfCreatedLogsThatMatchAPattern(TestCluster cluster) {
    RaftLogNode node = cluster.leader();
    cluster.await(node.createLog("tenant-1"));
    cluster.await(node.createLog("tenants"));

    assertThat(cluster.await(node.events("tenant-1").last("key"))).isEmpty();
    assertThat(node.events("tenants").last("key"))
        .failsWithin(Duration.ofSeconds(20))
        .withThrowableThat()
        .withMessageContaining("has no key index");
  }

  @Test
  void shouldContinueAfterTheLeaderIsKilled(TestCluster cluster) {
    RaftLogNode leader = cluster.leader();

    cluster.kill(leader);
    cluster.await(append(cluster.log(), 1));

    assertThat(cluster.nodes()).hasSize(2).doesNotContain(leader);
    assertThat(cluster.records()).extracting(LogRecord::sequence).containsExactly(0L, 1L);
    assertThatThrownBy(() -> cluster.await(append(leader.log("orders"), 2)))
        .isInstanceOf(NodeClosedException.class);
  }

  @Test
  @RaftLogCluster(nodes = 5)
  void shouldFindTheLeaderOnTheMajoritySide(TestCluster cluster) {
    RaftLogNode old = cluster.leader();
    RaftLogNode follower = cluster.followers().get(0);

    cluster.partition(old, follower);
    assertThat(cluster.leader()).isNotIn(old, follower);
    cluster.await(append(cluster.log(), 1));
    assertThat(old.log("test").status().endOffset()).isLessThan(2);

    cluster.heal();
    cluster.await();
    assertThat(old.log("test").status().endOffset()).isEqualTo(2);
  }

  @Test
  @RaftLogCluster(nodes = 1)
  void shouldKeepDataOnRestartButNotOnRestartEmpty(TestCluster cluster) {
    List<RaftLogNode> started = new ArrayList<>();
    cluster.onStart(started::add);

    RaftLogNode second = cluster.restart(cluster.leader());
    assertThat(cluster.records()).hasSize(1);
    cluster.restartEmpty(second);

    assertThat(cluster.records()).isEmpty();
    assertThat(started).hasSize(3);
    assertThatThrownBy(() -> cluster.kill(second)).hasMessageContaining("was restarted");
  }

  @Test
  @RaftLogCluster(nodes = 1)
  void shouldAddANode(TestCluster cluster) {
    RaftLogNode added = cluster.addNode();

    cluster.await();

    assertThat(added.log("test").status().endOffset()).isEqualTo(1);
  }

  @Test
  @RaftLogCluster(nodes = 1)
  void shouldShowAllNodesWhenAWaitTimesOut() {
    try (TestCluster cluster =
        TestCluster.builder().nodes(2).timeout(Duration.ofMillis(50)).start()) {
      cluster.stop(cluster.node("n2"));

      assertThatThrownBy(() -> cluster.await("two nodes", () -> cluster.nodes().size() == 2))
          .isInstanceOf(AssertionError.class)
          .hasMessageContainingAll("two nodes", "unreachable=[n2]", "node=n2 log=test role=CLOSED");
    }
  }

  @Nested
  class Inner {
    @Test
    void shouldUseTheAnnotationOfTheEnclosingClass(TestCluster cluster) {
      assertThat(cluster.records("bills")).isEmpty();
    }
  }

  private static Future<AppendResult> append(RaftLog log, long sequence) {
    return log.append("shop", sequence, new byte[1]);
  }
}
