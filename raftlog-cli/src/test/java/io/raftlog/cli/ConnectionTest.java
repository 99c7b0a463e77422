package io.raftlog.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ConnectionTest {
  @Test
  void shouldChoosePlainHttpOnlyForLoopback() {
    assertThat(Connection.uri("[::1]:9", false)).hasToString("http://[::1]:9");
    assertThat(Connection.uri("localhost", true)).hasToString("https://localhost:7500");
    assertThat(Connection.uri("127.0.0.1.invalid", false)).hasScheme("https");
    assertThatThrownBy(() -> Connection.uri("http://n1.invalid", false))
        .hasMessageContaining("needs https");
  }

  @Test
  void shouldNotRepeatAnAppendWhoseAnswerIsLost() throws IOException {
    AtomicInteger posts = new AtomicInteger();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          posts.incrementAndGet();
          throw new IOException("drops the connection");
        });
    server.start();
    try {
      Endpoint endpoint =
          new Endpoint(
              Connection.uri("localhost:" + server.getAddress().getPort(), false),
              Shell.TOKEN,
              null,
              Duration.ofSeconds(30));
      OutputStream none = OutputStream.nullOutputStream();
      Cluster cluster =
          new Cluster(new Terminal(System.in, none, none, Map.of()), List.of(endpoint, endpoint));

      assertThatThrownBy(
              () -> cluster.any(node -> node.post(Endpoint.Query.of("records"), Object.class)))
          .isInstanceOfSatisfying(
              Failure.class, e -> assertThat(e.exit).isEqualTo(Exit.OUTCOME_UNKNOWN));
      assertThat(posts).hasValue(1);
    } finally {
      server.stop(0);
    }
  }
}
