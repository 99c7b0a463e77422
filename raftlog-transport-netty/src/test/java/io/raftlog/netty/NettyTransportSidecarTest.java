package io.raftlog.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.NodeId;
import io.raftlog.netty.internal.address.Address;
import io.raftlog.netty.internal.address.HostLookup;
import io.raftlog.spi.TransportContext;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.Deque;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that n1 finds a replaced n2, although a proxy in front of n1 hides source addresses, and
 * n1's DNS cache never expires. Both members have the same port, as pods do.
 */
@EnabledOnOs(OS.LINUX) // other systems have only one loopback address
final class NettyTransportSidecarTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final String SIDECAR = "127.0.0.20";
  private static final String FIRST = "127.0.0.21";
  private static final String OLD = "127.0.0.22";
  private static final String NEW = "127.0.0.23";

  private final int port = Address.parse(TestCluster.freeAddresses(1).get(N1)).port();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();
  private final AtomicInteger uncachedLookups = new AtomicInteger();
  private volatile HostLookup nameServer = host -> InetAddress.getAllByName(OLD);

  @AfterEach
  void closeAll() throws Exception {
    threads.shutdownNow();
    while (!resources.isEmpty()) {
      resources.pop().close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.6", "127.0.0.1", FIRST})
  void shouldReachAReplacedMemberWhoseNameChangesAfterItHasDialed(String source)
      throws IOException {
    // given
    startSidecar(source);
    NettyTransport first = start(N1, FIRST, TestCluster.CALM);
    NettyTransport old = start(N2, OLD, TestCluster.CALM);
    awaitConnected(first, N2);

    // when
    old.close();
    await().until(() -> !first.connections().get(N2).connected());
    awaitConnected(start(N2, NEW, TestCluster.CALM), N1);
    awaitMoreLookups();
    nameServer = host -> InetAddress.getAllByName(NEW);

    // then
    awaitConnected(first, N2);
  }

  @Test
  void shouldAbandonAHandshakeWithTheOldAddress() throws IOException {
    // given: the old address accepts connections but never responds, as an outbound sidecar does
    startSidecar(FIRST);
    ServerSocket silent = listen(OLD);
    NettyTransport first = start(N1, FIRST, TestCluster.PATIENT);
    assertThat(keep(silent.accept()).getInputStream().read()).isNotNegative();

    // when
    nameServer = host -> InetAddress.getAllByName(NEW);
    start(N2, NEW, TestCluster.PATIENT);

    // then
    awaitConnected(first, N2);
  }

  @Test
  void shouldReconnectWhileUncachedLookupsReturnAWrongAddress() throws IOException {
    // given: a case-sensitive resolver returns its default address for another spelling
    nameServer = host -> InetAddress.getAllByName(NEW);
    startSidecar(FIRST);
    NettyTransport first = start(N1, FIRST, TestCluster.CALM);
    awaitMoreLookups();

    // when
    start(N2, OLD, TestCluster.CALM);

    // then
    awaitConnected(first, N2);
  }

  @Test
  void shouldAbandonTheOldAddressAgainWhenTheMemberDials() throws IOException {
    // given: the new address has refused a connection, so n1 hangs at the old address again
    nameServer = host -> InetAddress.getAllByName(NEW);
    startSidecar(FIRST);
    NettyTransport first = start(N1, FIRST, TestCluster.CALM);
    awaitMoreLookups();
    ServerSocket silent = listen(OLD);
    assertThat(keep(silent.accept()).getInputStream().read()).isNotNegative();

    // when
    start(N2, NEW, TestCluster.CALM);

    // then
    awaitConnected(first, N2);
  }

  @Test
  void shouldNotDialItselfWhenAMemberHasStopped() throws IOException {
    try (CapturedLog log = new CapturedLog()) {
      // given
      startSidecar(FIRST);
      NettyTransport first = start(N1, FIRST, TestCluster.CALM);
      NettyTransport second = start(N2, OLD, TestCluster.CALM);
      awaitConnected(second, N1);
      awaitConnected(first, N2);

      // when
      second.close();
      awaitMoreLookups();

      // then
      assertThat(log.linesWith("WRONG_TARGET")).isEmpty();
      await().until(() -> first.connections().get(N2).problem().orElse("").contains("refused"));
    }
  }

  @Test
  void shouldReconnectWhileTheNameServerIsSilent() throws IOException {
    // given
    nameServer =
        host -> {
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
          }
          throw new UnknownHostException(host);
        };
    startSidecar(FIRST);
    NettyTransport first = start(N1, FIRST, TestCluster.CALM);
    await().until(() -> uncachedLookups.get() > 0);

    // when
    awaitConnected(start(N2, OLD, TestCluster.CALM), N1);

    // then
    awaitConnected(first, N2);
    assertThat(uncachedLookups).hasValue(1);
  }

  private static void awaitConnected(NettyTransport from, NodeId to) {
    await().until(() -> from.connections().get(to).connected());
  }

  /** Waits for several backoffs of the disconnected n1. */
  private void awaitMoreLookups() {
    int before = uncachedLookups.get();
    await().until(() -> uncachedLookups.get() >= before + 5);
  }

  private NettyTransport start(NodeId node, String ip, Timing timing) {
    HostLookup staleCache =
        new HostLookup() {
          @Override
          public InetAddress[] addressesOf(String host) throws UnknownHostException {
            return InetAddress.getAllByName(host.startsWith("n2") ? OLD : host);
          }

          @Override
          public HostLookup uncached() {
            uncachedLookups.incrementAndGet();
            return nameServer;
          }
        };
    NettyTransport transport =
        NettyTransport.builder()
            .timing(timing)
            .bindAddress(ip + ":" + port)
            .lookup(staleCache)
            .build();
    resources.push(transport);
    Map<NodeId, String> members = Map.of(N1, SIDECAR + ":" + port, N2, "n2.example.org:" + port);
    transport.start(
        new TransportContext(TestCluster.ID, node, UUID.randomUUID(), members),
        new RecordingListener());
    return transport;
  }

  /** Starts the proxy in front of n1, which forwards every connection from {@code source}. */
  private void startSidecar(String source) throws IOException {
    ServerSocket server = listen(SIDECAR);
    inBackground(
        () -> {
          while (true) {
            Socket caller = keep(server.accept());
            Socket member = keep(new Socket());
            member.bind(new InetSocketAddress(source, 0));
            member.connect(new InetSocketAddress(FIRST, port));
            inBackground(() -> forward(caller, member));
            inBackground(() -> forward(member, caller));
          }
        });
  }

  private static long forward(Socket from, Socket to) throws IOException {
    try (from;
        to) {
      return from.getInputStream().transferTo(to.getOutputStream());
    }
  }

  // Each task ends with an exception when its socket is closed.
  @SuppressWarnings("FutureReturnValueIgnored")
  private void inBackground(Callable<?> task) {
    threads.submit(task);
  }

  private ServerSocket listen(String ip) throws IOException {
    return keep(new ServerSocket(port, 50, InetAddress.getByName(ip)));
  }

  private <T extends Closeable> T keep(T resource) {
    resources.push(resource);
    return resource;
  }
}
