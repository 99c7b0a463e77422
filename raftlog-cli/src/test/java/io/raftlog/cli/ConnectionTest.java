package io.raftlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.raftlog.admin.internal.protocol.Protocol;
import io.raftlog.admin.internal.protocol.Route;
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
  void shouldExplainThatTlsForbidsAnUnderscore() {
    assertThatThrownBy(() -> Connection.uri("raft_1.invalid:7500", true))
        .hasMessageContaining("underscore");
  }

  @Test
  void shouldKeepThePathPrefixOfAProxy() {
    assertThat(Connection.uri("https://ops.invalid/n1/", false))
        .hasToString("https://ops.invalid/n1");
    assertThat(Connection.uri("localhost:9/a%20b", false)).hasToString("http://localhost:9/a%20b");
    assertThat(Connection.uri("https://n1.invalid/", false)).hasToString("https://n1.invalid:7500");
    assertThatThrownBy(() -> Connection.uri("localhost:9/a?b", false))
        .hasMessageContaining("HOST:PORT");
  }

  @Test
  void shouldShowWhyAConnectedMemberCannotCatchUp() throws IOException {
    Map<String, String> answers =
        Map.of(
            "/n1/v1/members",
            "{'members':[{'node':'n3','address':'c','connected':true,'behind':5}]}",
            "/n1/v1/status",
            "{'node':'n1','ready':true,'unconfigured':[],'certificates':[],'machineLines':[],"
                + "'notices':[],'logs':[{'log':'orders','role':'LEADER','formed':true,"
                + "'consumers':[],'retention':{},"
                + "'leader':'n1','ready':true,'fullDisks':[],'subscriptions':[],"
                + "'peers':[{'node':'n3','connected':true,'problem':'has a full disk','behind':5}]}]}");
    HttpServer server = serve(answers);
    try {
      Shell shell = new Shell();
      shell.environment.put("RAFTLOG_NODES", "127.0.0.1:" + server.getAddress().getPort() + "/n1");

      assertThat(shell.ok("members")).contains("has a full disk [orders]");
      assertThat(shell.fails(Exit.PROBLEM_FOUND, "status"))
          .contains("PROBLEM: n3 has a full disk [orders]")
          .doesNotContain("Healthy");
    } finally {
      server.stop(0);
    }
  }

  private static HttpServer serve(Map<String, String> answers) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    answers.forEach(
        (path, json) ->
            server.createContext(
                path,
                exchange -> {
                  exchange.getResponseHeaders().set(Protocol.VERSION_HEADER, "1");
                  exchange.sendResponseHeaders(200, 0);
                  exchange.getResponseBody().write(json.replace('\'', '"').getBytes(UTF_8));
                  exchange.close();
                }));
    server.start();
    return server;
  }

  @Test
  void shouldNotRetryAnAppendWhoseResponseIsLost() throws IOException {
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

      assertThatThrownBy(() -> cluster.any(node -> node.call(Endpoint.Query.of(Route.APPEND))))
          .isInstanceOfSatisfying(
              Failure.class, e -> assertThat(e.exit).isEqualTo(Exit.OUTCOME_UNKNOWN));
      assertThat(posts).hasValue(1);
    } finally {
      server.stop(0);
    }
  }
}
