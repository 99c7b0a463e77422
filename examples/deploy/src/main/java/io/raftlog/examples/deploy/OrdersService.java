package io.raftlog.examples.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftlog.AppendResult;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogException;
import io.raftlog.RaftLogNode;
import io.raftlog.ReadResult;
import io.raftlog.admin.AdminServer;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import io.raftlog.tls.Certificates;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

/**
 * A web service with one node of a cluster inside. {@code PUT /orders/PRODUCER/SEQUENCE} appends,
 * {@code GET /orders/OFFSET} reads from there on, {@code /alive} and {@code /ready} answer probes.
 *
 * <p>It is configured by its environment: {@code NODE_ID}, {@code MEMBERS} (such as {@code
 * n1=host1:7400,n2=host2:7400,n3=host3:7400}), {@code DATA_DIR} and {@code HTTP_PORT} (0: any). It
 * needs either {@code TLS_DIR} or {@code PLAIN_TCP=true}. {@code RAFTLOG_TOKEN_FILE} and {@code
 * ADMIN_ADDRESS} are optional: see docs/operate/deploy.md.
 */
public final class OrdersService {
  private final RaftLog log;

  private OrdersService(RaftLog log) {
    this.log = log;
  }

  /**
   * Starts the node, then the web server.
   *
   * @param args none
   * @throws IOException when the web server's port is taken
   */
  public static void main(String[] args) throws IOException {
    Optional<Certificates> certificates = certificates(System.getenv());
    RaftLogNode node = startNode(certificates);
    // SIGTERM: hands leadership over, so that appends elsewhere go on at once.
    Runtime.getRuntime().addShutdownHook(new Thread(node::close));
    startAdmin(node, certificates);
    OrdersService service = new OrdersService(node.log("orders"));
    int port = Integer.parseInt(setting("HTTP_PORT"));
    HttpServer http = HttpServer.create(new InetSocketAddress(port), 0);
    http.setExecutor(Executors.newCachedThreadPool());
    http.createContext("/orders/", service::serveOrders);
    http.createContext("/alive", request -> service.answerProbe(request, node.isAlive()));
    http.createContext("/ready", request -> service.answerProbe(request, node.isReady()));
    http.start();
    System.out.println("node " + node.id() + " serves HTTP at port " + http.getAddress().getPort());
  }

  /** A setting that was lost on the way must not turn TLS off. */
  static Optional<Certificates> certificates(Map<String, String> environment) {
    String folder = environment.getOrDefault("TLS_DIR", "");
    boolean plain = "true".equals(environment.get("PLAIN_TCP"));
    if (folder.isBlank() != plain) {
      throw new IllegalArgumentException(
          "set either TLS_DIR, to the folder with tls.crt, tls.key and ca.crt (secrets.sh makes"
              + " them), or PLAIN_TCP=true, which lets every host that reaches the node read and"
              + " change the log");
    }
    return plain
        ? Optional.empty()
        : Optional.of(
            Certificates.ofPem(
                Path.of(folder, "tls.crt"), Path.of(folder, "tls.key"), Path.of(folder, "ca.crt")));
  }

  private static RaftLogNode startNode(Optional<Certificates> certificates) {
    String nodeId = setting("NODE_ID");
    RaftLogNode.Builder builder = RaftLogNode.builder(nodeId).cluster("orders").log("orders");
    NettyTransport.Builder transport = NettyTransport.builder();
    certificates.ifPresent(transport::tls);
    String members = setting("MEMBERS");
    // On all interfaces: the own name may not resolve yet when a container starts.
    portOf(nodeId, members).ifPresent(port -> transport.bindAddress("0.0.0.0:" + port));
    return builder
        .members(members)
        .transport(transport.build())
        .storage(RocksDbStorage.at(Path.of(setting("DATA_DIR"))))
        .start();
  }

  /** Empty if the list lacks the node or its port; the start then says what is wrong. */
  static Optional<String> portOf(String nodeId, String members) {
    return Pattern.compile("(?:^|[,\\s])" + Pattern.quote(nodeId) + "\\s*=\\s*[^,\\s]*:(\\d+)")
        .matcher(members)
        .results()
        .map(member -> member.group(1))
        .findFirst();
  }

  /** Serves the command line until the process ends. */
  private static void startAdmin(RaftLogNode node, Optional<Certificates> certificates) {
    if (!isSet("RAFTLOG_TOKEN_FILE")) {
      return;
    }
    AdminServer.Builder admin =
        AdminServer.builder(node).tokenFile(Path.of(setting("RAFTLOG_TOKEN_FILE")));
    if (isSet("ADMIN_ADDRESS")) {
      admin.address(setting("ADMIN_ADDRESS"));
      certificates.ifPresent(admin::tls);
    }
    admin.start();
  }

  private static boolean isSet(String name) {
    return System.getenv(name) != null;
  }

  private static String setting(String name) {
    String value = System.getenv(name);
    if (value == null) {
      throw new IllegalArgumentException(name + " is not set");
    }
    return value;
  }

  private void answerProbe(HttpExchange request, boolean yes) throws IOException {
    answer(request, yes ? 200 : 503, log.status() + "\n");
  }

  private void serveOrders(HttpExchange request) throws IOException {
    String[] path = request.getRequestURI().getPath().split("/", -1);
    try {
      if (request.getRequestMethod().equals("PUT")) {
        // One byte more than the log takes, so that it refuses a longer body.
        byte[] order =
            request.getRequestBody().readNBytes(LogOptions.DEFAULT_MAX_PAYLOAD_BYTES + 1);
        // A client that got no answer sends the same again, to any instance: it is stored once.
        AppendResult result = log.blocking().append(path[2], Long.parseLong(path[3]), order);
        answer(request, 200, result.outcome() + " at offset " + result.offset() + "\n");
      } else {
        ReadResult result = log.blocking().read(Long.parseLong(path[2]), 100);
        StringBuilder orders = new StringBuilder();
        for (LogRecord record : result.records()) {
          orders.append(record.offset()).append(": ");
          orders.append(new String(record.payloadBytes(), UTF_8)).append('\n');
        }
        answer(request, 200, orders + "next: /orders/" + result.nextOffset() + "\n");
      }
    } catch (RaftLogException e) {
      answer(request, 503, e.getMessage() + "\n"); // says whether it may be in the log
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      answer(request, 503, "interrupted; send the same again\n");
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      answer(request, 400, "PUT /orders/PRODUCER/SEQUENCE or GET /orders/OFFSET: " + e + "\n");
    }
  }

  private static void answer(HttpExchange request, int status, String text) throws IOException {
    byte[] body = text.getBytes(UTF_8);
    try (request) {
      request.sendResponseHeaders(status, body.length);
      request.getResponseBody().write(body);
    }
  }
}
