package io.raftlog.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.NodeId;
import io.raftlog.netty.HandshakeMessage.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests membership changes and gossip messages, beyond what the transport contract tests cover. */
final class NettyTransportMembersTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final ByteBuffer NOTE = ByteBuffer.allocate(5);

  @Test
  void shouldConnectANewlyAddedMemberWithoutBackoffOrWarning() {
    try (CapturedLog log = new CapturedLog();
        TestCluster cluster = TestCluster.alone(2, b -> b.timing(TestCluster.PATIENT))) {
      // given
      Map<NodeId, String> both = cluster.contextOf("n1").addresses();
      NettyTransport first = cluster.node("n1").transport();
      first.setMembers(Map.of(N1, both.get(N1)));
      await().until(cluster.start("n2").dialer("n1")::isRetrying);
      // when
      first.setMembers(both);
      // then
      cluster.awaitConnected();
      assertThat(log.linesWith("WARN")).isEmpty();
    }
  }

  @Test
  void shouldReconnectWhenAPeerConnectsBeforeItsRejectionArrives() throws IOException {
    try (TestCluster cluster = TestCluster.alone(2, b -> b.timing(TestCluster.PATIENT));
        ServerSocket server = listen()) {
      // given
      cluster.node("n1").transport().setMembers(Map.of(N1, "", N2, addressOf(server)));
      PeerIdentity second = RawPeer.identity("n2", UUID.randomUUID());
      try (Socket refused = server.accept()) {
        RawPeer.welcomed(second, N1, cluster.portOf("n1")).close();
        // when
        refused
            .getOutputStream()
            .write(HandshakeMessage.of(Kind.UNKNOWN_NODE, second, N1, "").encode());
        // then
        server.accept().close();
      }
    }
  }

  @Test
  void shouldKeepConnectionsAndReportABadAddress() {
    try (TestCluster cluster = TestCluster.of(3)) {
      // given
      TestCluster.Member first = cluster.node("n1");
      PeerDialer kept = first.dialer("n3");
      Map<NodeId, String> members = new HashMap<>(cluster.contextOf("n1").addresses());
      members.put(N2, "nonsense");
      // when
      first.transport().setMembers(members);
      // then
      assertThat(first.dialer("n3")).isSameAs(kept).matches(PeerDialer::isConnected);
      assertThat(first.transport().connections().get(N2).problem().orElseThrow())
          .contains("has no port");
      // and: calls after the close do not throw
      first.transport().close();
      first.transport().setMembers(cluster.contextOf("n1").addresses());
      first.transport().introduce(N1, members.get(N1), NOTE);
    }
  }

  /** Depending on which byte is changed, the gossip message is too long, incomplete, or corrupt. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 9})
  void shouldCloseOnACorruptedGossipMessage(int changedByte) throws IOException {
    try (TestCluster cluster = TestCluster.alone(1, b -> b.timing(TestCluster.FAST));
        RawPeer peer = RawPeer.dial(cluster.portOf("n1"))) {
      // given
      byte[] note = NoteReader.encode(NOTE);
      note[changedByte] = 1;
      // when
      peer.write(
          HandshakeMessage.of(Kind.NOTE, RawPeer.identity("n2", UUID.randomUUID()), N1, "")
              .encode());
      peer.write(note);
      // then
      assertThat(peer.drain()).isNotPositive();
      assertThat(cluster.node("n1").listener().strangers()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 200})
  void shouldBoundTheGossipMessagesInFlight(int receivers) throws IOException {
    try (ServerSocket silent = listen();
        TestCluster cluster = TestCluster.alone(1, b -> b.timing(TestCluster.CALM))) {
      // when
      for (int i = 0; i < 200; i++) {
        cluster
            .node("n1")
            .transport()
            .introduce(new NodeId("x" + i % receivers), addressOf(silent), NOTE);
      }
      // then
      int limit = receivers == 1 ? NoteSender.MAX_IN_FLIGHT_PER_NODE : NoteSender.MAX_IN_FLIGHT;
      List<Socket> accepted = new ArrayList<>();
      while (accepted.size() < limit) {
        accepted.add(silent.accept());
      }
      silent.setSoTimeout(100);
      assertThatThrownBy(silent::accept).isInstanceOf(SocketTimeoutException.class);
      for (Socket socket : accepted) {
        socket.close();
      }
    }
  }

  private static ServerSocket listen() throws IOException {
    ServerSocket server = new ServerSocket(0, 256, InetAddress.getLoopbackAddress());
    server.setSoTimeout(30_000);
    return server;
  }

  private static String addressOf(ServerSocket server) {
    return "127.0.0.1:" + server.getLocalPort();
  }
}
