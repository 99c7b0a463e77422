package io.raftlog.examples.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.LogOptions;
import io.raftlog.RaftLogNode;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import io.vertx.core.Vertx;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The routes, in front of one node in memory. */
class OrdersHttpTest {
  private static final HttpClient CLIENT = HttpClient.newHttpClient();

  private final Vertx vertx = Vertx.vertx();
  private final RaftLogNode node =
      RaftLogNode.builder("a")
          .cluster("test")
          .members("a=a")
          .transport(new MemoryNetwork().transport())
          .storage(new MemoryStorage())
          .log("orders")
          .start();
  private final int port = new OrdersHttp(node).listen(vertx, "127.0.0.1", 0);

  @BeforeEach
  void awaitReady() {
    await().atMost(Duration.ofMinutes(1)).until(node::isReady);
  }

  @AfterEach
  void stop() {
    vertx.close().await();
    node.close();
  }

  @Test
  void shouldAskToRepeatOnlyWhatCanSucceed() throws Exception {
    send(200, "PUT", "/orders/p/0", "first");

    send(409, "PUT", "/orders/p/0", "another");
    send(409, "PUT", "/orders/p/5", "after a gap");
    send(409, "PUT", "/orders/q/5", "from an unknown producer");
    send(413, "PUT", "/orders/p/1", "x".repeat(LogOptions.DEFAULT_MAX_PAYLOAD_BYTES + 1));
    send(404, "GET", "/orders/9", "");
    for (String path : List.of("/orders/", "/orders/x", "/orders/-1", "/orders/p/0")) {
      assertThat(send(400, "GET", path, "")).contains("GET /orders/OFFSET");
    }
    send(400, "PUT", "/orders/0", "");
    send(404, "GET", "/orders%2F0", "");

    node.close();
    send(503, "PUT", "/orders/p/1", "second");
    send(503, "GET", "/alive", "");
  }

  @Test
  void shouldReadOnlyOnGet() throws Exception {
    String order = "100% & é=".repeat(2000);
    send(200, "PUT", "/orders/p/0", order);
    send(200, "PUT", "/orders/p/1", "");

    send(405, "POST", "/orders/0", "");
    send(405, "DELETE", "/orders/0", "");
    send(200, "HEAD", "/orders/0", "");
    assertThat(send(200, "GET", "/orders/0", ""))
        .isEqualTo("0: " + order + "\n1: \nnext: /orders/2\n");
  }

  @Test
  void shouldServeTheNodesMetrics() throws Exception {
    send(200, "PUT", "/orders/p/0", "first");

    assertThat(send(200, "GET", "/metrics", ""))
        .contains("raftlog_leader{log=\"orders\",member=\"a\"} 1.0", "raftlog_appends_total{");
  }

  /** Labels the body as curl does. */
  private String send(int status, String method, String path, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .header("Content-Type", "application/x-www-form-urlencoded")
            .method(method, BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> response = CLIENT.send(request, BodyHandlers.ofString());
    assertThat(response.statusCode())
        .as("%s %s: %s", method, path, response.body())
        .isEqualTo(status);
    return response.body();
  }
}
