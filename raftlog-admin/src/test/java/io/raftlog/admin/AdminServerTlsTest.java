package io.raftlog.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftlog.RaftLogNode;
import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.tls.Certificates;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("jdk")
class AdminServerTlsTest {
  private static final String TOKEN = "0123456789abcdef";

  private final RaftLogNode node = startNode();
  private final PrintStream errors = System.err;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private X509Bundle own;

  @TempDir Path folder;

  @BeforeEach
  void prepare() throws Exception {
    own = issue("CN=first");
    System.setErr(new PrintStream(log, true, UTF_8));
  }

  @AfterEach
  void close() {
    System.setErr(errors);
    node.close();
  }

  @Test
  void shouldPresentARenewedCertificateAndKeepOpenConnections() throws Exception {
    Certificates certificates = read(folder);
    try (AdminServer server = builder(node).tls(certificates).start();
        Socket before = connect(server.address().getPort(), own)) {
      X509Bundle renewed = issue("CN=second");
      assertThat(certificates.check()).isEmpty();

      assertThat(call(before, "GET /v1/status", "")).contains("\"subject\":\"CN=second\"");
      try (Socket after = connect(server.address().getPort(), renewed)) {
        assertThat(call(after, "GET /v1/status", "")).startsWith("HTTP/1.1 200");
      }
    }
  }

  @Test
  void shouldReportASharedCertificateOnceUntilItsLastEndpointCloses() throws Exception {
    Certificates certificates = read(folder);
    AdminServer first = builder(node).tls(certificates).start();
    try (first) {
      AdminServer second = builder(node).tls(certificates).start();
      try (second) {
        assertThat(NodeInternals.of(node).report().certificates()).isEqualTo(certificates.status());
      }
      assertThat(NodeInternals.of(node).report().certificates()).isEqualTo(certificates.status());
    }
    assertThat(NodeInternals.of(node).report().certificates()).isEmpty();
  }

  @Test
  void shouldRelayLargeBodiesAndLogTheClientsRealAddress() throws Exception {
    String text = "x".repeat(500_000);
    try (AdminServer server = builder(node).tls(read(folder)).start();
        Socket writer = connect(server.address().getPort(), own)) {
      String body = "{\"payloads\":[{\"text\":\"" + text + "\"}]}";
      assertThat(call(writer, "POST /v1/records?log=orders", body)).contains("\"offset\":0");
      assertThat(log.toString(UTF_8)).contains("address=127.0.0.1:" + writer.getLocalPort());
      try (Socket reader = connect(server.address().getPort(), own)) {
        assertThat(call(reader, "GET /v1/records?log=orders", "")).contains(text);
      }
    }
  }

  @Test
  void shouldRespondToACallerThatHasShutDownItsTcpOutput() throws Exception {
    try (AdminServer server = builder(node).tls(read(folder)).start();
        Socket tcp = tcp(server.address().getPort());
        Socket tls = secure(tcp, own)) {
      send(tls, "GET /v1/status", "");
      tcp.shutdownOutput();

      assertThat(new String(tls.getInputStream().readAllBytes(), UTF_8)).startsWith("HTTP/1.1 200");
    }
  }

  @Test
  void shouldCloseAConnectionWithoutAHandshake() throws Exception {
    try (AdminServer server =
            builder(node).tls(read(folder)).headerTimeout(Duration.ofMillis(100)).start();
        Socket socket = tcp(server.address().getPort())) {
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void shouldWarnOfAFailedHandshakeButNotOfTcpHealthChecks() throws Exception {
    try (AdminServer server = builder(node).tls(read(folder)).start()) {
      int port = server.address().getPort();
      try (Socket reset = tcp(port)) {
        reset.setSoLinger(true, 0);
      }
      try (Socket closed = tcp(port)) {
        closed.shutdownOutput();
        closed.getInputStream().readAllBytes();
      }
      try (Socket plain = tcp(port)) {
        plain.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(UTF_8));

        await().until(() -> log.toString(UTF_8).contains("admin TLS connection failed"));
        assertThat(log.toString(UTF_8))
            .containsOnlyOnce("admin TLS connection failed")
            .contains("failed from=/127.0.0.1:" + plain.getLocalPort());
      }
    }
  }

  @Test
  void shouldNotRelayThroughTheProxyOfTheJvm() throws Exception {
    List<URI> selected = new CopyOnWriteArrayList<>();
    ProxySelector before = ProxySelector.getDefault();
    ProxySelector.setDefault(
        new ProxySelector() {
          @Override
          public List<Proxy> select(URI uri) {
            selected.add(uri);
            return List.of(Proxy.NO_PROXY);
          }

          @Override
          public void connectFailed(URI uri, SocketAddress address, IOException failure) {}
        });
    try (AdminServer server = builder(node).tls(read(folder)).start();
        Socket socket = connect(server.address().getPort(), own)) {
      assertThat(call(socket, "GET /v1/status", "")).startsWith("HTTP/1.1 200");
      assertThat(selected).extracting(URI::getPort).containsOnly(server.address().getPort());
    } finally {
      ProxySelector.setDefault(before);
    }
  }

  @Test
  void shouldLimitConnectionsAndCloseThemOnShutdown() throws Exception {
    List<Socket> idle = new ArrayList<>();
    try {
      try (AdminServer server =
          builder(node).tls(read(folder)).headerTimeout(Duration.ofMinutes(5)).start()) {
        for (int i = 0; i <= TlsRelay.MAX_CONNECTIONS; i++) {
          idle.add(tcp(server.address().getPort()));
        }
        assertThat(idle.get(TlsRelay.MAX_CONNECTIONS).getInputStream().read()).isEqualTo(-1);
        assertThat(log.toString(UTF_8)).contains("connection limit reached (128)");
      }
      assertThat(idle.get(0).getInputStream().read()).isEqualTo(-1);
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }

  /**
   * Every host name lookup in the child JVM hangs, because its hosts file is a named pipe without a
   * writer.
   */
  @Test
  @Tag("long")
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void shouldRespondWhileDnsHangs() throws Exception {
    Path hosts = folder.resolve("hosts");
    assertThat(new ProcessBuilder("mkfifo", hosts.toString()).start().waitFor()).isZero();
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Djdk.net.hosts.file=" + hosts,
                "-classpath",
                System.getProperty("java.class.path"),
                Endpoint.class.getName(),
                folder.toString())
            .redirectError(folder.resolve("errors").toFile())
            .start();
    try (var output = process.inputReader(UTF_8);
        Socket socket = connect(Integer.parseInt(output.readLine()), own)) {
      assertThat(call(socket, "GET /v1/status", "")).startsWith("HTTP/1.1 200");
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  /**
   * A child process that starts an admin endpoint, prints its port, and runs until standard input
   * is closed.
   */
  static final class Endpoint {
    private Endpoint() {}

    public static void main(String[] args) throws IOException {
      try (RaftLogNode node = startNode();
          AdminServer server = builder(node).tls(read(Path.of(args[0]))).start()) {
        System.out.println(server.address().getPort());
        System.in.transferTo(System.err);
      }
    }
  }

  private static RaftLogNode startNode() {
    return RaftLogNode.builder("n1")
        .cluster("test")
        .member("n1", "n1")
        .transport(new MemoryNetwork().transport())
        .storage(new MemoryStorage())
        .log("orders")
        .start();
  }

  private static AdminServer.Builder builder(RaftLogNode node) {
    return AdminServer.builder(node).address("127.0.0.1:0").token(TOKEN);
  }

  private X509Bundle issue(String subject) throws Exception {
    X509Bundle issued =
        new CertificateBuilder().subject(subject).setIsCertificateAuthority(true).buildSelfSigned();
    Files.writeString(folder.resolve("tls.crt"), issued.getCertificatePEM());
    Files.writeString(folder.resolve("tls.key"), issued.getPrivateKeyPEM());
    return issued;
  }

  private static Certificates read(Path folder) {
    Path certificate = folder.resolve("tls.crt");
    return Certificates.ofPem(certificate, folder.resolve("tls.key"), certificate);
  }

  private static Socket tcp(int port) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(30_000);
    return socket;
  }

  private static Socket connect(int port, X509Bundle trusted) throws Exception {
    return secure(tcp(port), trusted);
  }

  private static Socket secure(Socket tcp, X509Bundle trusted) throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {trusted.toTrustManager()}, null);
    var socket =
        (SSLSocket) context.getSocketFactory().createSocket(tcp, "127.0.0.1", tcp.getPort(), true);
    socket.startHandshake();
    return socket;
  }

  private static String call(Socket socket, String route, String body) throws IOException {
    send(socket, route, body);
    return new String(socket.getInputStream().readAllBytes(), UTF_8);
  }

  private static void send(Socket socket, String route, String body) throws IOException {
    String head = route + " HTTP/1.0\r\nAuthorization: Bearer " + TOKEN + "\r\nContent-Length: ";
    socket.getOutputStream().write((head + body.length() + "\r\n\r\n" + body).getBytes(UTF_8));
  }
}
