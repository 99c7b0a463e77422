package io.raftlog.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.RaftLogNode;
import io.raftlog.StateOptions;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Three nodes in memory. Requests go to two of them in turn; one test stops the third's machine.
 */
class ShopHttpTest {
  private static final List<ShopService> SERVICES = new ArrayList<>();
  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private int node;

  @BeforeAll
  static void start() throws IOException {
    MemoryNetwork network = new MemoryNetwork();
    for (String id : List.of("a", "b", "c")) {
      RaftLogNode started =
          RaftLogNode.builder(id)
              .cluster("test")
              .member("a", "a")
              .member("b", "b")
              .member("c", "c")
              .transport(network.transport())
              .storage(new MemoryStorage())
              .log(ShopService.LOG)
              .start();
      SERVICES.add(
          new ShopService(
              started,
              StateOptions.DEFAULT,
              new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0)));
    }
  }

  @AfterAll
  static void stop() {
    SERVICES.forEach(ShopService::close);
    SERVICES.clear();
  }

  @Test
  void shouldSellThroughAnyNode() throws Exception {
    send(201, "PUT /products/tea", "{'name':'Tea','priceCents':1,'stock':1}");
    send(200, "PUT /products/tea", "{'name':'Thé','priceCents':450,'stock':5}");
    String cart = location(send(201, "POST /carts", "{'holdSeconds':600}"));
    send(409, "PUT " + cart + "/items/tea", "{'quantity':6}");
    send(200, "PUT " + cart + "/items/tea", "{'quantity':2}");
    String order =
        location(
            send(201, "POST /orders", "{'cart':'" + cart.substring("/carts/".length()) + "'}"));

    assertThat(send(200, "GET " + order, "").body()).contains("\"totalCents\":900");
    assertThat(send(200, "GET /products?after=t", "").body()).contains("Thé", "\"stock\":3");
    send(404, "GET " + cart, "");
    send(200, "DELETE " + order, "");
    send(200, "DELETE /products/tea", "");
    send(404, "HEAD /products/tea", "");
  }

  @Test
  void shouldApplyARepeatedRequestOnce() throws Exception {
    send(201, "PUT /products/cup", "{'name':'Cup','priceCents':1,'stock':0}");
    String first = send(200, "PATCH /products/cup", "{'addStock':7,'priceCents':2}", "k").body();

    assertThat(send(200, "PATCH /products/cup", "{'priceCents':2, 'addStock':7}", "k").body())
        .isEqualTo(first);
    send(422, "PATCH /products/cup", "{'addStock':8}", "k");
    assertThat(send(200, "GET /products/cup", "").body()).isEqualTo(first).contains("\"stock\":7");
  }

  @Test
  void shouldExpireACartWhileTheShopIsIdle() throws Exception {
    String cart = location(send(201, "POST /carts", "{'holdSeconds':1}"));
    SERVICES
        .get(0)
        .machine()
        .await(
            state -> Optional.of(state.shop.cartsAfter("")).filter(List::isEmpty),
            Duration.ofSeconds(30))
        .get();
    send(404, "GET " + cart, "");
  }

  @Test
  void shouldRefuseBadInput() throws Exception {
    for (String body :
        List.of(
            "",
            "null",
            "[]",
            "{",
            "{}",
            "{'holdSeconds':1}}",
            "{'holdSeconds':1,'x':1}",
            "{'holdSeconds':1,'holdSeconds':2}")) {
      send(400, "POST /carts", body);
    }
    for (String stock :
        List.of(
            "null",
            "-1",
            "1.5",
            "'1'",
            "1e999",
            "9".repeat(30),
            "9223372036854775807",
            "[".repeat(1500),
            "[".repeat(999) + "]".repeat(999))) {
      send(400, "PUT /products/x", "{'name':'X','priceCents':1,'stock':" + stock + "}");
    }
    for (String name :
        List.of("null", "''", "'\\ud800'", "'\\u0000'", "'" + "x".repeat(201) + "'")) {
      send(400, "PUT /products/x", "{'name':" + name + ",'priceCents':1,'stock':1}");
    }
    send(400, "DELETE /products/%00", "");
    send(400, "DELETE /products/x", "", "k".repeat(256));
    send(400, "GET /products?page=2", "");
    send(413, "POST /carts", " ".repeat(ShopHttp.MAX_BODY_BYTES + 1));
    send(404, "GET /", "");
    assertThat(send(405, "PUT /orders", "").headers().firstValue("Allow")).hasValue("GET, POST");
    send(404, "GET /products/x", "");
  }

  @Test
  void shouldAskToRepeatWhenTheMachineIsClosed() throws Exception {
    SERVICES.get(2).machine().close();
    node = 2;
    assertThat(send(503, "DELETE /carts/c0", "").headers().firstValue("Retry-After")).isPresent();
  }

  private static String location(HttpResponse<String> response) {
    return response.headers().firstValue("Location").orElseThrow();
  }

  private HttpResponse<String> send(int status, String line, String body, String... keys)
      throws Exception {
    String[] methodAndPath = line.split(" ", 2);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + SERVICES.get(node).port() + methodAndPath[1]))
            .method(methodAndPath[0], HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
    for (String key : keys) {
      request.header("Idempotency-Key", key);
    }
    node = (node + 1) % 2;
    HttpResponse<String> response =
        CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode())
        .as("%s %s: %s", line, body, response.body())
        .isEqualTo(status);
    return response;
  }
}
