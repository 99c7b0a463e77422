package io.raftlog.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.NodeId;
import io.raftlog.spi.PeerConnection;
import io.raftlog.spi.TransportContext;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests how a node reports its connections, in its status and in its startup log messages. */
final class NettyTransportConnectionsTest {
  private static final NodeId N2 = new NodeId("n2");

  @ParameterizedTest
  @MethodSource("io.raftlog.netty.TestCluster#backends")
  void shouldReportWhyAMemberIsNotConnected(IoBackend backend) {
    // given
    try (TestCluster cluster =
        TestCluster.alone(2, builder -> builder.timing(TestCluster.FAST).backend(backend))) {
      NettyTransport transport = cluster.node("n1").transport();

      // then
      String refused = "connection refused by 127.0.0.1:" + cluster.portOf("n2");
      awaitConnection(transport, PeerConnection.failed(refused));

      // when
      cluster.start("n2");

      // then
      awaitConnection(transport, PeerConnection.CONNECTED);

      // when
      cluster.stop("n2");

      // then
      awaitConnection(transport, PeerConnection.failed(refused));
      assertThat(transport.connections()).containsOnlyKeys(N2);
    }
  }

  private static void awaitConnection(NettyTransport transport, PeerConnection expected) {
    await().untilAsserted(() -> assertThat(transport.connections()).containsEntry(N2, expected));
  }

  @Test
  void shouldReportThatAMemberBelongsToAnotherCluster() {
    // given
    try (TestCluster cluster = TestCluster.alone(2, builder -> builder.timing(TestCluster.CALM));
        NettyTransport other = NettyTransport.builder().build()) {
      // when
      other.start(
          new TransportContext("other", N2, UUID.randomUUID(), cluster.contextOf("n1").addresses()),
          new RecordingListener());

      // then
      awaitConnection(
          cluster.node("n1").transport(),
          PeerConnection.failed(
              "it belongs to cluster \"other\", this node to \"" + TestCluster.ID + "\""));
    }
  }

  @Test
  void shouldLogMissingMembersOnceAndInitiallyWithoutAWarning() {
    // given
    try (CapturedLog log = new CapturedLog();
        // when
        TestCluster cluster = TestCluster.alone(3, builder -> builder)) {
      // then
      await().until(() -> !log.linesWith("waiting for other members").isEmpty());
      assertThat(log.linesWith("INFO", "node=n1", "waiting for other members: n2 (", "), n3 ("))
          .hasSize(1);
      assertThat(cluster.node("n1").dialer("n2").isConnected()).isFalse();
      assertThat(log.linesWith("WARN")).isEmpty();
    }
  }
}
