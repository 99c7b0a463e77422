package io.raftlog;

import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.ChaosNetwork.Fate;
import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.spi.StorageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests the liveness and readiness checks that an orchestrator such as Kubernetes uses. */
@Execution(ExecutionMode.CONCURRENT)
class NodeHealthTest {
  private final TestCluster cluster = TestCluster.of(3, TestCluster.CALM);

  @AfterEach
  void close() {
    cluster.close();
  }

  private void awaitReady() {
    await()
        .atMost(SOON)
        .until(() -> cluster.running().stream().allMatch(id -> cluster.node(id).isReady()));
  }

  /**
   * Waits for one log on all nodes, because a node can be ready before that log has bootstrapped.
   */
  private void awaitReady(String log) {
    for (String id : cluster.running()) {
      await().atMost(SOON).until(() -> cluster.node(id).log(log).status().isReady());
    }
  }

  @Test
  void shouldBeAliveButNotReadyUntilAllMembersHaveStarted() {
    // given
    RaftLogNode first = cluster.start("n1");
    cluster.start("n2");
    // then
    assertThat(first.isAlive()).isTrue();
    assertThat(first.isReady()).isFalse();
    // when
    cluster.start("n3");
    // then
    awaitReady();
    assertThat(first.isAlive()).isTrue();
    // when
    cluster.stop("n1");
    // then
    assertThat(first.isAlive()).isFalse();
    assertThat(first.isReady()).isFalse();
  }

  @Test
  void shouldNotBeReadyWithoutAMajority() {
    // given
    startWithShortGracePeriod();
    awaitReady();
    // when
    cluster.stop("n2");
    cluster.stop("n3");
    // then: n1 is unready but alive, because restarting it would not restore the quorum
    await().atMost(SOON).until(() -> !cluster.node("n1").isReady());
    assertThat(cluster.node("n1").isAlive()).isTrue();
  }

  /** This transport does not report its connections. */
  @Test
  @Tag("slow")
  void shouldNotBeReadyAfterARestartUntilItCanSendToItsLeader() {
    // given
    cluster.startAll();
    String follower = cluster.other(cluster.awaitLeader());
    awaitReady();
    cluster.stop(follower);
    // when
    cluster.others(follower).forEach(peer -> cluster.network.cut(follower, peer));
    RaftLogNode node = cluster.start(follower);
    // The peers' own polls tell the node their logs, but do not prove that it can send.
    cluster.others(follower).forEach(peer -> get(cluster.node(peer).members().status()));
    // then
    await()
        .atMost(SOON)
        .untilAsserted(
            () ->
                assertThatThrownBy(() -> node.awaitReady(Duration.ZERO))
                    .hasMessageContaining("has not responded to it"));
    assertThat(node.isReady()).isFalse();
    // when
    cluster.network.heal();
    // then
    awaitReady();
  }

  @Test
  void shouldAllowAGracePeriodInProbesButNotInAwaitReady() {
    // given
    cluster.startAll();
    String follower = cluster.other(cluster.awaitLeader());
    awaitReady();
    RaftLogNode node = cluster.node(follower);
    // when
    cluster.network.isolate(follower);
    await().atMost(SOON).until(() -> !node.log(TestCluster.LOG).status().isReady());
    // then
    assertThat(node.isReady()).isTrue();
    assertThatThrownBy(() -> node.awaitReady(Duration.ZERO)).hasMessageContaining("no leader");
  }

  @Test
  void shouldNotBeAliveWhenOneOfItsLogsHasStoppedPermanently() {
    // given
    cluster.members().forEach(id -> startWith(id, "other"));
    awaitReady(TestCluster.LOG);
    awaitReady("other");
    // when
    cluster.stored("n1").failWrites(() -> new StorageException("Input/output error", null));
    get(cluster.log("n2").append("p", 0, bytes("0")));
    // then
    await().atMost(SOON).until(() -> !cluster.node("n1").isAlive());
    assertThat(cluster.node("n1").isReady()).isFalse();
    assertThat(cluster.node("n1").log("other").status().isReady()).isTrue();
    assertThat(cluster.node("n2").isAlive()).isTrue();
  }

  private void startWithShortGracePeriod() {
    LogOptions options = TestCluster.fast().electionTimeout(Duration.ofMillis(750)).build();
    for (String id : cluster.members()) {
      cluster.put(id, cluster.builder(id).log(TestCluster.LOG, options).start());
    }
  }

  private RaftLogNode startWith(String id, String addedLog) {
    return cluster.put(
        id,
        cluster
            .builder(id)
            .log(TestCluster.LOG, TestCluster.CALM)
            .log(addedLog, TestCluster.CALM)
            .start());
  }

  /** A rolling update would stall otherwise, because it waits for each node to become ready. */
  @Test
  void shouldBeReadyWhileALogIsAddedNodeByNode() {
    // given
    cluster.startAll();
    awaitReady();
    for (String id : cluster.members()) {
      // when
      cluster.stop(id);
      RaftLogNode node = startWith(id, "added");
      // then
      await().atMost(SOON).until(node::isReady);
    }
    awaitReady("added");
  }

  /** The added log bootstraps on all members together, long after they have opened it. */
  @Test
  void shouldStayReadyWhenTheLastMemberGetsAnAddedLog() {
    // given
    RaftLogNode node = startWith("n1", "added");
    startWith("n2", "added");
    cluster.start("n3");
    awaitReady();
    List<Boolean> probes = new CopyOnWriteArrayList<>();
    cluster.stop("n3");
    cluster.network.rule(
        (from, to, frame) -> {
          probes.add(node.isReady());
          return ChaosNetwork.Fate.DELIVER;
        });
    // when
    startWith("n3", "added");
    awaitReady("added");
    // then
    assertThat(probes).containsOnly(true);
  }

  @Test
  void shouldBeReadyWhileALogWithAStateMachineIsAddedNodeByNode() {
    // given
    cluster.startAll();
    awaitReady();
    List<Replicated<Ledger>> ledgers = new ArrayList<>();
    for (String id : cluster.members()) {
      // when
      cluster.stop(id);
      RaftLogNode node = startWith(id, "added");
      ledgers.add(node.replicated("added", () -> new Ledger(line -> {})));
      // then
      await().atMost(SOON).until(node::isReady);
    }
    await().atMost(SOON).until(() -> ledgers.stream().allMatch(each -> each.status().isReady()));
  }

  @Test
  void shouldNotBeReadyWhileItLagsBehindTheKnownCommitIndex() {
    // given: a follower gets heartbeats, but no entries
    startWithShortGracePeriod();
    String leader = cluster.awaitLeader();
    awaitReady();
    String behind = cluster.other(leader);
    cluster.network.rule(
        (from, to, frame) ->
            to.value().equals(behind) && frame.bodyBytes() > 0 ? Fate.DROP : Fate.DELIVER);
    // when
    get(cluster.log(leader).append("p", 0, bytes("0")));
    // then
    await().atMost(SOON).until(() -> !cluster.node(behind).isReady());
    assertThat(cluster.log(behind).status().caughtUp()).isFalse();
    assertThat(cluster.log(behind).status().leader()).isPresent();
    assertThat(cluster.node(leader).isReady()).isTrue();
    // when
    cluster.network.heal();
    // then
    awaitReady();
    assertThat(cluster.log(behind).status().endOffset()).isEqualTo(1);
  }

  @Test
  @Tag("slow")
  void shouldNotBeReadyWhileTheEventLoopIsStuck() {
    // given
    cluster.startAll();
    awaitReady();
    RaftLogNode stuck = cluster.node("n1");
    CompletableFuture<Void> released = new CompletableFuture<>();
    try {
      // when: the loop blocks while it sends a frame
      cluster.network.rule(
          (from, to, frame) -> {
            if (from.equals(stuck.id())) {
              released.join();
            }
            return Fate.DELIVER;
          });
      // then
      await().atMost(SOON).until(() -> !stuck.isReady());
      assertThat(cluster.log("n1").status().isReady()).isFalse();
      assertThat(cluster.log("n1").status().storageDelay()).isLessThan(LogStatus.MAX_STORAGE_DELAY);
      assertThat(NodeInternals.of(stuck).report().eventLoopDelay())
          .isGreaterThanOrEqualTo(LogStatus.MAX_STORAGE_DELAY);
      assertThat(stuck.isAlive()).isTrue();
    } finally {
      released.complete(null);
    }
    await().atMost(SOON).until(() -> NodeInternals.of(stuck).report().starvedShare() > 0.2);
    awaitReady();
  }
}
