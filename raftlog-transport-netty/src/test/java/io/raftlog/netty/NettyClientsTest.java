package io.raftlog.netty;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.util.internal.ThreadExecutorMap;
import io.raftlog.AppendResult;
import io.raftlog.ClientAccess;
import io.raftlog.ClientEndpoint;
import io.raftlog.ClientRights;
import io.raftlog.NodeId;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.StartAt;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.netty.internal.address.Address;
import io.raftlog.tls.Certificates;
import io.raftlog.tls.TlsKeys;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests client connections to a member over real sockets. */
class NettyClientsTest {
  private static final String TOKEN = "token-of-the-tests";
  private static final Duration SOON = Duration.ofSeconds(30);
  private static final ClientAccess ACCESS =
      ClientAccess.ofToken(TOKEN, ClientRights.of("tests").allowAll("*"));

  private final RaftLogNode node =
      RaftLogNode.builder("n1")
          .cluster("test")
          .member("n1", "in-memory")
          .transport(new MemoryNetwork().transport())
          .storage(new MemoryStorage())
          .log("orders")
          .start();
  private final List<RaftLogClient> clients = new ArrayList<>();

  @AfterEach
  void close() {
    clients.forEach(RaftLogClient::close);
    node.close();
  }

  private RaftLogClient client(NettyDialer dialer) {
    RaftLogClient client =
        RaftLogClient.builder().cluster("test").token(TOKEN).transport(dialer).start();
    clients.add(client);
    return client;
  }

  private String serve(NettyAcceptor acceptor) {
    return node.serveClients(acceptor, ACCESS).address();
  }

  private static NettyAcceptor loopback() {
    return NettyClients.listen("127.0.0.1:0");
  }

  private static void assertProblem(RaftLogClient client, String part) {
    await().atMost(SOON).until(() -> client.problem().orElse("").contains(part));
  }

  private static void assertCarriesRecordsOfAllSizes(RaftLog log) throws Exception {
    Random random = new Random(1);
    Producer producer = log.producer("p").get(30, SECONDS);
    List<ByteBuffer> sent = new ArrayList<>();
    Queue<ByteBuffer> received = new ConcurrentLinkedQueue<>();
    var unused = log.subscribe(StartAt.latest(), record -> received.add(record.payload()));

    for (int i = 0; i < 300; i++) {
      byte[] payload = new byte[(1 << random.nextInt(21)) - 1];
      random.nextBytes(payload);
      sent.add(ByteBuffer.wrap(payload));
      var unusedToo = producer.whenRoom(() -> producer.append(payload));
    }

    await().atMost(SOON).until(() -> received.size() == sent.size());
    assertThat(sent.equals(List.copyOf(received))).isTrue();
  }

  @Test
  @Tag("slow")
  void shouldCarryRecordsOfAllSizes() throws Exception {
    assertCarriesRecordsOfAllSizes(client(NettyClients.dial(serve(loopback()))).log("orders"));
  }

  @Test
  @Tag("slow")
  void shouldCarryRecordsOverTls(@TempDir Path folder) throws Exception {
    TestAuthority authority = TestAuthority.named("ours");
    String address = serve(loopback().tls(authority.forAccepting(authority.serverCertificate())));
    Path trusted = Files.writeString(folder.resolve("ca.crt"), authority.pem());

    assertCarriesRecordsOfAllSizes(client(NettyClients.dial(address).tls(trusted)).log("orders"));

    assertProblem(client(NettyClients.dial(address)), "TLS");
    assertProblem(
        client(NettyClients.dial(address).tls(TestAuthority.named("theirs").forDialing(null))),
        "TLS has failed");
  }

  @Test
  void shouldNotSendItsTokenToAnotherHost() {
    TestAuthority authority = TestAuthority.named("ours");
    String address =
        serve(
            loopback().tls(authority.forAccepting(authority.certificateFor("elsewhere.invalid"))));

    assertProblem(
        client(NettyClients.dial(address).tls(authority.forDialing(null))), "TLS has failed");
  }

  @Test
  void shouldRejectPlainTextBeyondLoopbackBeforeItOpensASocket() {
    assertThatThrownBy(() -> serve(NettyClients.listen("0.0.0.0:0")))
        .hasMessageContaining("plain text");
    assertThatThrownBy(() -> NettyClients.dial("orders.invalid:7600").start(new NodeId("c1")))
        .hasMessageContaining("plain text");
  }

  @Test
  void shouldNotWarnOfTcpHealthChecks() throws Exception {
    TestAuthority authority = TestAuthority.named("ours");
    String address = serve(loopback().tls(authority.forAccepting(authority.serverCertificate())));

    try (CapturedLog lines = new CapturedLog()) {
      RawPeer.checkHealth(Address.parse(address).port());
      node.close();

      assertThat(lines.linesWith("WARN")).isEmpty();
    }
  }

  @Test
  void shouldCloseAConnectionOnInvalidBytesAndLogOneLine() throws Exception {
    String address = serve(loopback());
    RaftLog log = client(NettyClients.dial(address)).log("orders");

    try (CapturedLog lines = new CapturedLog();
        Socket socket =
            new Socket(InetAddress.getLoopbackAddress(), Address.parse(address).port())) {
      socket.setSoTimeout((int) SOON.toMillis());
      socket.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));

      assertThat(socket.getInputStream().read()).isEqualTo(-1);
      assertThat(lines.linesWith("closed a client connection")).hasSize(1);
    }
    assertThat(log.append("p", 0, new byte[1]).get(30, SECONDS).offset()).isZero();
  }

  @Test
  void shouldReconnectWhenItsMemberServesAgain() throws Exception {
    ClientEndpoint endpoint = node.serveClients(loopback(), ACCESS);
    RaftLogClient client = client(NettyClients.dial(endpoint.address()));
    Producer producer = client.log("orders").producer("p").get(30, SECONDS);

    endpoint.close();
    CompletableFuture<AppendResult> append = producer.append(new byte[1]);
    assertProblem(client, "connection refused");
    serve(NettyClients.listen(endpoint.address()));

    assertThat(append.get(30, SECONDS).offset()).isZero();
  }

  @Test
  void shouldRejectARenewalThatDropsTheNameThatAClientDialed() throws Exception {
    assertProtectsDialedHost("localhost");
  }

  @Test
  void shouldRejectARenewalThatDropsTheAddressThatAClientDialed() throws Exception {
    assertProtectsDialedHost("127.0.0.1");
  }

  @Test
  void shouldRejectARenewalThatDropsANameBeforeAnyClientHasConnected() throws Exception {
    TestAuthority authority = TestAuthority.named("ours");
    AtomicReference<TlsKeys> keys =
        new AtomicReference<>(
            new TlsKeys(authority.certificateFor("localhost").toKeyManagerFactory(), null));
    Certificates certificates = Certificates.of("test", keys::get);
    serve(loopback().tls(certificates));

    keys.set(new TlsKeys(authority.certificateFor("other.invalid").toKeyManagerFactory(), null));

    assertThat(certificates.check().orElse("accepted")).contains("is not for localhost");
  }

  private void assertProtectsDialedHost(String host) throws Exception {
    TestAuthority authority = TestAuthority.named("ours");
    AtomicReference<TlsKeys> keys =
        new AtomicReference<>(
            new TlsKeys(authority.certificateFor(host).toKeyManagerFactory(), null));
    Certificates certificates = Certificates.of("test", keys::get);
    ClientEndpoint endpoint =
        node.serveClients(NettyClients.listen(host + ":0").tls(certificates), ACCESS);
    RaftLogClient client =
        client(NettyClients.dial(endpoint.address()).tls(authority.forDialing(null)));
    client.log("orders").producer("p").get(30, SECONDS);

    keys.set(new TlsKeys(authority.certificateFor("other.invalid").toKeyManagerFactory(), null));

    assertThat(certificates.check().orElse("accepted")).contains("is not for " + host);
    client.close();
    await().atMost(SOON).until(() -> endpoint.connections() == 0);
    assertThat(certificates.check().orElse("accepted")).contains("is not for " + host);
    endpoint.close();
    assertThat(certificates.check()).isEmpty();
  }

  /** Ends the calling event loop without telling its owner, as an OutOfMemoryError does. */
  private static void endCurrentLoop() {
    var unused = ThreadExecutorMap.currentExecutor().shutdownGracefully(0, 0, SECONDS);
  }

  @Test
  @Tag("slow")
  void shouldReplaceADeadEventLoop() throws Exception {
    NettyDialer dialer = NettyClients.dial(serve(loopback()));
    RaftLogClient client = client(dialer);
    Producer producer = client.log("orders").producer("p").get(30, SECONDS);
    ClientLoop first = dialer.loop();

    first.execute(NettyClientsTest::endCurrentLoop);

    await().atMost(SOON).until(() -> !dialer.loop().equals(first) && client.isReady());
    assertThat(producer.append(new byte[1])).succeedsWithin(SOON);
  }

  @Test
  void shouldNotBeAliveOrReadyAfterTheAcceptorThreadHasDied() {
    NettyAcceptor acceptor = loopback();
    serve(acceptor);
    await().atMost(SOON).until(node::isReady);

    acceptor.execute(NettyClientsTest::endCurrentLoop);

    await().atMost(SOON).until(() -> !node.isAlive());
    assertThat(node.isReady()).isFalse();
    assertThat(acceptor.permanentFailure().orElseThrow()).contains("raftlog-n1-clients-0");
  }

  @Test
  void shouldStayAliveAfterTheEndpointIsClosed() {
    node.serveClients(loopback(), ACCESS).close();

    assertThat(node.isAlive()).isTrue();
  }
}
