package io.raftlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftlog.admin.internal.protocol.Protocol;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@code tail} through a proxy that counts the bytes of the responses. */
@Tag("slow")
class TailSearchTest extends OrdersNodeTest {
  private static final String ORDER = "{\"name\":\"O\\u0027Brien\"}";

  private final AtomicLong downloadedBytes = new AtomicLong();
  private volatile String searchResponse = "";
  private HttpServer proxy;

  @BeforeEach
  void startProxy() throws IOException {
    shell.ok("append orders --key k -H shop=1", ORDER);
    shell.ok("append orders --key k a b c");
    shell.input = ("x".repeat(1_000) + "\n").repeat(100);
    shell.ok("append orders");
    proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    proxy.createContext("/", this::forward);
    proxy.start();
  }

  @AfterEach
  void stopProxy() {
    proxy.stop(0);
  }

  @Test
  void shouldDownloadOnlyCandidates() {
    assertThat(tail("--key k -n 2")).containsExactly("b", "c");
    assertThat(tail("--key k -H shop -n 1")).containsExactly(ORDER);
    assertThat(tail("--contains O'Brien")).containsExactly(ORDER);
    assertThat(tail("--contains a --contains Brien -n 1")).containsExactly(ORDER);
    assertThat(downloadedBytes).hasValueLessThan(10_000);
  }

  @Test
  void shouldDownloadRecordsIfTheMemberRejectsTheSearch() {
    String key = "é".repeat(Protocol.MAX_URI_CHARS / 5);
    shell.ok("append orders long --key", key);

    assertThat(tail("--key " + key)).containsExactly("long");
    assertThat(tail("--contains " + "x".repeat(300))).hasSize(10);
  }

  @Test
  void shouldNotTrustTheSearchOfALaggingMember() {
    searchResponse = "{\"records\":[],\"fromOffset\":0,\"toOffset\":0}";

    assertThat(tail("--contains O'Brien")).containsExactly(ORDER);
  }

  private List<String> tail(String options) {
    shell.environment.put("RAFTLOG_NODES", "127.0.0.1:" + proxy.getAddress().getPort());
    return shell.ok("tail orders --raw " + options).lines().toList();
  }

  private void forward(HttpExchange exchange) throws IOException {
    URI target = URI.create("http://" + endpoint + exchange.getRequestURI());
    HttpURLConnection http = (HttpURLConnection) target.toURL().openConnection(Proxy.NO_PROXY);
    http.setRequestProperty("Authorization", "Bearer " + Shell.TOKEN);
    int status = http.getResponseCode();
    try (exchange;
        InputStream response = status == 200 ? http.getInputStream() : http.getErrorStream()) {
      byte[] body =
          target.getPath().endsWith("/search") && !searchResponse.isEmpty()
              ? searchResponse.getBytes(UTF_8)
              : response.readAllBytes();
      downloadedBytes.addAndGet(body.length);
      exchange
          .getResponseHeaders()
          .set(Protocol.VERSION_HEADER, http.getHeaderField(Protocol.VERSION_HEADER));
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
