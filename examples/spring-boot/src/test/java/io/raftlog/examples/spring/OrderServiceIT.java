package io.raftlog.examples.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.harness.FreePorts;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the service as three members and one client, and kills the leader. */
@Tag("long")
@Tag("full")
@Tag("alone")
class OrderServiceIT {
  private static final List<String> IDS = List.of("n1", "n2", "n3");
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path temp;
  private final Map<String, ServiceProcess> services = new TreeMap<>();

  @BeforeEach
  void start() throws IOException {
    List<Integer> ports = FreePorts.find(3 * IDS.size() + 1);
    List<String> servers =
        ports.subList(2 * IDS.size(), 3 * IDS.size()).stream()
            .map(port -> "127.0.0.1:" + port)
            .toList();
    Map<String, String> members = new LinkedHashMap<>();
    for (int i = 0; i < IDS.size(); i++) {
      members.put(IDS.get(i), "127.0.0.1:" + ports.get(i));
    }
    for (int i = 0; i < IDS.size(); i++) {
      String id = IDS.get(i);
      services.put(
          id, ServiceProcess.member(id, ports.get(IDS.size() + i), temp, members, servers.get(i)));
    }
    services.put("pod", ServiceProcess.client(ports.get(3 * IDS.size()), temp, servers));
  }

  @AfterEach
  void kill() {
    services.values().forEach(ServiceProcess::kill);
  }

  @Test
  void shouldKeepEveryOrderWhenTheLeaderIsKilled() throws IOException, InterruptedException {
    for (ServiceProcess service : services.values()) {
      await().atMost(TIMEOUT).until(() -> service.says("/ready") && service.says("/alive"));
    }
    append(0, 10);

    String leader = services.get("n1").get("/leader").body();
    assertThat(services).containsKey(leader);
    services.remove(leader).kill();
    append(10, 20);

    for (ServiceProcess service : services.values()) {
      assertThat(service.post("/orders/shop/19", "order 19").body()).contains("DUPLICATE");
      assertThat(service.post("/orders/shop/21", "order 21").statusCode()).isEqualTo(409);
    }
    String expected =
        IntStream.range(0, 20)
            .mapToObj(number -> "\"order " + number + "\"")
            .collect(Collectors.joining(",", "[", "]"));
    for (ServiceProcess service : services.values()) {
      assertThat(service.get("/orders").body()).isEqualTo(expected);
    }
    List<ServiceProcess> left = List.copyOf(services.values());
    ServiceProcess client = services.get("pod");
    client.post("/orders/shop/20", " ");
    for (ServiceProcess service : left) {
      // The key "0" must collide neither with order number 0, nor with another shop's key.
      assertThat(service.post("/orders/shop", "tea", "0").body()).isEqualTo("{\"offset\":21}");
      assertThat(service.post("/orders/kiosk", "tea", "0").body()).isEqualTo("{\"offset\":22}");
      assertThat(service.post("/orders/shop", "coffee", "0").statusCode()).isEqualTo(422);
      assertThat(service.post("/orders/shop", "tea", "").statusCode()).isEqualTo(400);
      assertThat(service.post("/orders/shop", "tea").statusCode()).isEqualTo(400);
    }
    for (ServiceProcess service : List.of(left.get(0), client)) {
      checkListeners(service);
      checkActuator(service);
    }
    assertThat(client.get("/actuator/raftlog").body()).contains("servedBy", "CLIENT");

    left.get(1).kill();
    for (ServiceProcess service : List.of(left.get(0), client)) {
      await().atMost(TIMEOUT).until(() -> service.get("/ready").statusCode() == 503);
      assertThat(service.says("/alive")).isTrue();
    }
  }

  private static void checkListeners(ServiceProcess service) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              assertThat(service.get("/actuator/raftlog/unbilled").body())
                  .contains("\"endOffset\":1,");
              assertThat(service.get("/billed").body()).isEqualTo("22");
              assertThat(service.get("/actuator/metrics/raftlog.listener").body())
                  .contains("billing.count");
            });
  }

  private static void checkActuator(ServiceProcess service)
      throws IOException, InterruptedException {
    assertThat(service.get("/actuator/health/raftlog").body()).contains("\"UP\"");
    assertThat(service.get("/actuator/raftlog").body()).contains("\"billing.bill\"");
    assertThat(service.get("/actuator/raftlog/other").statusCode()).isEqualTo(404);
    assertThat(service.says("/actuator/metrics/raftlog.append.records")).isTrue();
  }

  /** Sends orders sequentially, round-robin across the running processes. */
  private void append(int from, int to) throws IOException, InterruptedException {
    List<ServiceProcess> running = new ArrayList<>(services.values());
    for (int number = from; number < to; number++) {
      ServiceProcess service = running.get(number % running.size());
      HttpResponse<String> answer = service.post("/orders/shop/" + number, "order " + number);
      assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
      assertThat(answer.body()).contains("\"offset\":" + number + ",");
    }
  }
}
