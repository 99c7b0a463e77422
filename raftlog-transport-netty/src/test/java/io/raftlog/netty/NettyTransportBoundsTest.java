package io.raftlog.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlog.NodeId;
import io.raftlog.netty.internal.frame.FrameCursor;
import io.raftlog.netty.internal.frame.PacketHeader;
import io.raftlog.spi.Frame;
import io.raftlog.spi.Frame.Priority;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the memory limits and timeouts for a peer that reads slowly or not at all. */
@Tag("slow")
class NettyTransportBoundsTest {
  private static final long LIMIT = NettyTransport.Builder.MIN_MAX_OUTBOUND_BYTES_PER_PEER;
  private static final ByteBuffer MEBIBYTE = Frames.random(1 << 20, 5);

  /**
   * An upper bound on what the kernel buffers for a peer that does not read (at most 6 MiB in
   * practice).
   */
  private static final int KERNEL_BYTES = 8 << 20;

  /**
   * A backlog that the slow peer, which pauses 10 ms after each 128 KiB packet, cannot drain during
   * the test.
   */
  private static final long BACKLOG_MEBIBYTES = 100;

  /**
   * The number of attempts for tests that expect a connection to stay open. A single attempt can
   * fail if the machine stalls and makes the peer appear silent.
   */
  private static final int TRIALS = 5;

  /** Configures the transport for plain TCP. The TLS subclass overrides this method. */
  NettyTransport.Builder configure(NettyTransport.Builder builder) {
    return builder;
  }

  /** Returns the socket layer for the simulated peer. The TLS subclass overrides this method. */
  RawPeer.Wire wire() {
    return RawPeer.Wire.PLAIN;
  }

  @Test
  void shouldBoundTheSendQueueForAPeerThatDoesNotRead() throws IOException {
    // given
    try (CapturedLog log = new CapturedLog();
        TestCluster cluster = alone(TestCluster.CALM);
        RawPeer peer = connectedPeer(cluster)) {
      TestCluster.Member node = cluster.node("n1");

      // when: sending four times the queue's limit
      for (int i = 0; i < 4 * (LIMIT >> 20); i++) {
        node.send("n2", Frames.bulk("entries", MEBIBYTE));
      }

      // then
      assertThat(node.dialer("n2").queuedBytes()).isBetween(LIMIT / 2, LIMIT);
      assertThat(node.dialer("n2").droppedFrames()).isPositive();
      assertThat(log.linesWith("node=n1", "peer=n2", "queue is full")).hasSize(1);
      // Only the next few packets are copied to direct memory, so two pool chunks are enough.
      await().during(Duration.ofMillis(200)).until(() -> node.running().pooledBytes() <= 8 << 20);
      assertThat(node.running().pinnedBytes()).isLessThan(1 << 20);

      // when: sending a control frame, for which the queue reserves space
      long dropped = node.dialer("n2").droppedFrames();
      node.send("n2", Frames.control("heartbeat"));

      // then
      assertThat(node.dialer("n2").droppedFrames()).isEqualTo(dropped);
      assertThat(peer.readPacket()).isNotNull();
    }
  }

  @Test
  void shouldBoundTheNumberOfQueuedEmptyFrames() throws IOException {
    // given
    try (TestCluster cluster = alone(TestCluster.CALM);
        RawPeer peer = connectedPeer(cluster)) {
      TestCluster.Member node = cluster.node("n1");
      node.send("n2", Frames.bulk("blocks the connection", Frames.random(KERNEL_BYTES * 2, 6)));
      Frame empty = new Frame(Priority.CONTROL, ByteBuffer.allocate(0), List.of());

      // when: sending enough empty frames to overflow the queue, even if they overtake the bulk
      // frame and fill the kernel's buffers too
      long count = LIMIT / FrameCursor.OVERHEAD_BYTES + KERNEL_BYTES / PacketHeader.BYTES;
      for (long i = 0; i < count; i++) {
        node.send("n2", empty);
      }

      // then
      assertThat(node.dialer("n2").queuedBytes()).isLessThanOrEqualTo(LIMIT);
      assertThat(node.dialer("n2").droppedFrames()).isPositive();
      assertThat(peer.readPacket()).isNotNull();
    }
  }

  @Test
  void shouldLetControlFramesOvertakeAPartlySentBulkFrame() throws IOException {
    // given: a maximum-size bulk frame that is stuck partway through transmission
    try (TestCluster cluster = alone(TestCluster.CALM);
        RawPeer peer = connectedPeer(cluster)) {
      TestCluster.Member node = cluster.node("n1");
      node.send("n2", Frames.bulk("", Frames.random(Frame.MAX_BODY_BYTES, 7)));
      PacketHeader begun = Objects.requireNonNull(peer.readPacket());
      assertThat(begun.priority()).isEqualTo(Priority.BULK);

      // when
      node.send("n2", Frames.control("heartbeat"));

      // then
      long bulkBefore = begun.payloadBytes() + bytesBefore(peer, Priority.CONTROL);
      assertThat(bulkBefore).isBetween(1L, (long) KERNEL_BYTES);
    }
  }

  @Test
  void shouldNotQueueAHeartbeatBehindMegabytesInTheKernel() throws IOException {
    assumeTrue(IoBackend.best() == IoBackend.EPOLL, "only epoll can limit the unsent bytes");
    // given: the transfer has run for long enough to enlarge the kernel's send buffer
    try (TestCluster cluster = alone(TestCluster.CALM);
        RawPeer peer = connectedPeer(cluster)) {
      TestCluster.Member node = cluster.node("n1");
      node.send("n2", Frames.bulk("", Frames.random(Frame.MAX_BODY_BYTES, 7)));
      for (int packet = 0; packet < 64; packet++) {
        assertThat(peer.readPacket()).isNotNull();
      }
      // Netty keeps buffers only while the kernel accepts no more bytes.
      await().during(Duration.ofMillis(200)).until(() -> node.running().pinnedBytes() > 0);

      // when
      node.send("n2", Frames.control("heartbeat"));

      // then
      assertThat(bytesBefore(peer, Priority.CONTROL)).isLessThan(1 << 20);
    }
  }

  private static long bytesBefore(RawPeer peer, Priority priority) throws IOException {
    long bytes = 0;
    while (true) {
      PacketHeader packet = peer.readPacket();
      if (packet == null) {
        throw new IOException("closed after " + bytes + " bytes");
      }
      if (packet.type() == PacketHeader.Type.FRAME && packet.priority() == priority) {
        return bytes;
      }
      bytes += packet.payloadBytes();
    }
  }

  @Test
  void shouldDisconnectAPeerThatReadsNothing() throws IOException {
    // given
    try (CapturedLog log = new CapturedLog();
        TestCluster cluster = alone(TestCluster.SILENCE_ENDS);
        RawPeer peer = connectedPeer(cluster)) {
      TestCluster.Member node = cluster.node("n1");
      PeerDialer dialer = node.dialer("n2");

      // when
      for (int i = 0; i < 30; i++) {
        node.send("n2", Frames.bulk("entries", MEBIBYTE));
      }

      // then: what was queued is dropped with the connection
      await().until(() -> !node.listener().disconnected().isEmpty());
      assertThat(node.listener().disconnected()).containsExactly(new NodeId("n2"));
      await().until(() -> !dialer.isConnected());
      assertThat(dialer.queuedBytes()).isZero();
      assertThat(log.linesWith("peer=n2", "closing a silent connection")).hasSize(1);
      await().until(() -> node.running().pinnedBytes() == 0);
      assertThat(peer.drain()).isNotZero();
    }
  }

  @Test
  void shouldStayConnectedToAPeerThatReadsSlowly() throws IOException {
    for (int trial = 1; !keepsAPeerThatReadsSlowly(); trial++) {
      assertThat(trial).as("trials").isLessThan(TRIALS);
    }
  }

  private boolean keepsAPeerThatReadsSlowly() throws IOException {
    // given: a backlog that delays every ping, so only write progress shows that the peer is alive.
    // The kernel accepts more data after the peer has read about 1 MB, and the peer reads many
    // times that amount within the silence limit.
    Duration silenceLimit = Duration.ofSeconds(2);
    Timing timing =
        new Timing(
            TestCluster.CALM.handshake(),
            TestCluster.FAST.pingInterval(),
            silenceLimit,
            TestCluster.CALM.minBackoff(),
            TestCluster.CALM.maxBackoff(),
            TestCluster.CALM.unreachableWarning());
    try (TestCluster cluster = alone(timing, (2 * BACKLOG_MEBIBYTES) << 20);
        RawPeer peer = connectedPeer(cluster)) {
      TestCluster.Member node = cluster.node("n1");
      for (int i = 0; i < BACKLOG_MEBIBYTES; i++) {
        node.send("n2", Frames.bulk("entries", MEBIBYTE));
      }

      // when: the peer reads for twice the silence limit, without responding
      long end = System.nanoTime() + 2 * silenceLimit.toNanos();
      while (System.nanoTime() - end < 0 && peer.readPacket() != null) {
        LockSupport.parkNanos(10_000_000);
      }

      // then
      return node.listener().disconnected().isEmpty() && node.dialer("n2").queuedBytes() > 0;
    }
  }

  @Test
  void shouldKeepAConnectionThatIsSilentButAlive() {
    for (int trial = 1; !keepsAConnectionThatIsSilentButAlive(); trial++) {
      assertThat(trial).as("trials").isLessThan(TRIALS);
    }
  }

  private boolean keepsAConnectionThatIsSilentButAlive() {
    // given
    try (CapturedLog log = new CapturedLog();
        TestCluster cluster =
            TestCluster.of(2, builder -> configure(builder).timing(TestCluster.SILENCE_ENDS))) {
      // when: the connection is idle for twice the silence limit
      LockSupport.parkNanos(TestCluster.FAST.silenceLimit().multipliedBy(2).toNanos());

      // then
      return cluster.node("n1").dialer("n2").isConnected()
          && cluster.node("n1").listener().disconnected().isEmpty()
          && log.linesWith("silent").isEmpty();
    }
  }

  private TestCluster alone(Timing timing) {
    return alone(timing, LIMIT);
  }

  private TestCluster alone(Timing timing, long limit) {
    return TestCluster.alone(
        2, builder -> configure(builder).timing(timing).maxOutboundBytesPerPeer(limit));
  }

  private RawPeer connectedPeer(TestCluster cluster) throws IOException {
    RawPeer peer =
        RawPeer.acceptAs(RawPeer.identity("n2", UUID.randomUUID()), cluster.portOf("n2"), wire());
    TestCluster.Member node = cluster.node("n1");
    // With a short silence limit, the connection may already have been closed again.
    await()
        .until(() -> node.dialer("n2").isConnected() || !node.listener().disconnected().isEmpty());
    return peer;
  }
}
