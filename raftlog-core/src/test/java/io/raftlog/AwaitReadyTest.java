package io.raftlog;

import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.memory.MemoryNetwork;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests {@link RaftLogs#awaitReady} on nodes and clients. */
class AwaitReadyTest {
  private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

  private final TestCluster cluster = TestCluster.of(3, TestCluster.FAST);

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldSayThatAFirstStartNeedsAllMembers() throws Exception {
    RaftLogNode first = cluster.start("n1");
    cluster.start("n2");

    assertThatThrownBy(() -> first.awaitReady(Duration.ofMillis(50)))
        .isInstanceOf(TimeoutException.class)
        .hasMessageContainingAll("node n1", "50 ms", "log \"orders\"", "needs all members");

    cluster.start("n3");
    first.awaitReady(SOON);
    assertThat(first.log("orders").status().formed()).isTrue();
  }

  @Test
  void shouldNameOnlyTheMemberThatHasNotStarted() {
    RaftLogNode first = cluster.start("n1");
    cluster.start("n2");

    awaitReason(first, "`raftlog members add`; n3 has not responded");
  }

  @Test
  void shouldNameAMemberWithAMistypedLog() {
    RaftLogNode first = cluster.start("n1");
    cluster.start("n2");
    cluster.put("n3", cluster.builder("n3").log("order", TestCluster.FAST).start());

    awaitReason(
        first,
        "`raftlog members add`; n3 has not responded (the peer sent a message for log \"order\", which is not configured here)");
  }

  @Test
  void shouldNameAMemberWithOtherMembers() {
    RaftLogNode first = cluster.start("n1");
    cluster.start("n2");
    cluster.put(
        "n3",
        cluster
            .builder("n3")
            .member("n4", "address-of-n4")
            .log("orders", TestCluster.FAST)
            .start());

    awaitReason(first, "`raftlog members add`; n3 was configured with other members");
  }

  @Test
  void shouldNotNameAnInternalLog() {
    RaftLogNode node = cluster.put("n1", cluster.builder("n1").start());

    awaitReason(node, "the cluster's list of logs and members is not bootstrapped yet");
    awaitReason(node, "; n2 has not responded; n3 has not responded");
  }

  private static void awaitReason(RaftLogNode node, String part) {
    await()
        .atMost(SOON)
        .untilAsserted(
            () ->
                assertThatThrownBy(() -> node.awaitReady(Duration.ZERO))
                    .isInstanceOf(TimeoutException.class)
                    .hasMessageContaining(part)
                    .hasMessageNotContaining("_raftlog"));
  }

  @Test
  void shouldSayThatARestartNeedsAMajority() throws Exception {
    cluster.startAll();
    cluster.node("n1").awaitReady(SOON);
    cluster.running().forEach(cluster::stop);

    RaftLogNode alone = cluster.start("n1");

    assertThatThrownBy(() -> alone.awaitReady(Duration.ZERO))
        .isInstanceOf(TimeoutException.class)
        .hasMessageContainingAll(
            "needs a majority", "n2 has not responded", "n3 has not responded");
  }

  @Test
  void shouldStopWaitingWhenTheNodeIsClosed() {
    RaftLogNode node = cluster.start("n1");
    FutureTask<Void> wait =
        new FutureTask<>(
            () -> {
              node.awaitReady(FOREVER);
              return null;
            });
    Thread thread = new Thread(wait, "test-caller");
    thread.start();
    await().atMost(SOON).until(() -> thread.getState() == Thread.State.TIMED_WAITING);

    cluster.stop("n1");

    assertThatThrownBy(wait::get).hasCauseInstanceOf(NodeClosedException.class);
  }

  @Test
  void shouldNotWaitForANodeThatHasFailed() throws Exception {
    cluster.startAll();
    RaftLogNode node = cluster.node("n1");
    node.awaitReady(SOON);
    cluster.stored("n1").failWrites(() -> new IllegalStateException("the disk is broken"));
    var unused = cluster.log("n2").append("p", 0, bytes("x"));
    await().atMost(SOON).until(() -> !node.isAlive());

    assertThatThrownBy(() -> node.awaitReady(FOREVER))
        .isInstanceOf(LogFailedException.class)
        .hasMessageContaining("the disk is broken");
  }

  @Test
  void shouldRejectANegativeTimeoutAndHonorAnInterrupt() {
    RaftLogNode node = cluster.start("n1");

    assertThatIllegalArgumentException().isThrownBy(() -> node.awaitReady(Duration.ofNanos(-1)));
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> node.awaitReady(FOREVER)).isInstanceOf(InterruptedException.class);
  }

  @Test
  void shouldWaitUntilAClientIsServed() throws Exception {
    cluster.startAll();
    try (RaftLogClient client = OnClients.clientOf(cluster.node("n1"))) {
      client.log("orders");

      client.awaitReady(SOON);

      assertThat(client.member()).contains(cluster.node("n1").id());
    }
  }

  @Test
  void shouldSayWhyAClientIsNotReady() {
    RaftLogClient client =
        RaftLogClient.builder()
            .cluster("test")
            .token("any")
            .transport(new MemoryNetwork().dial())
            .start();

    assertThatThrownBy(() -> client.awaitReady(Duration.ofMillis(50)))
        .isInstanceOf(TimeoutException.class)
        .hasMessageContainingAll("client " + client.id(), "member");
    client.close();
    assertThatThrownBy(() -> client.awaitReady(FOREVER)).isInstanceOf(NodeClosedException.class);
  }
}
