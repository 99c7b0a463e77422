package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftlog.ClientRights;
import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.ConsumerStatus;
import io.raftlog.ConsumerStatus.OutboxBacklog;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.AdminServer;
import io.raftlog.internal.shared.ConsumerInternals;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spring.actuate.RaftLogEndpoint;
import io.raftlog.table.Table;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares what the admin endpoint, Actuator and Micrometer report about one member with golden
 * files, because dashboards and other builds' command lines read these names. {@code
 * -Dgolden.update=true} writes the files.
 */
@Tag("slow")
class StatusGoldenTest {
  private static final String TOKEN = "0123456789abcdef";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Path GOLDEN =
      Path.of(System.getProperty("basedir", ""), "src", "test", "resources", "golden");

  /** The fields whose values differ between runs. Only their types are compared. */
  private static final Pattern VARYING =
      Pattern.compile(
          ".*\\.(\\w*[dD]elayMillis|connectedMillis|nextAttemptMillis|address|formationId|failures|retainedBytes|term)|.*consumers.*\\.problem");

  private final ObjectMapper json = new ObjectMapper();
  private final HttpClient http = HttpClient.newHttpClient();

  @Test
  void shouldReportTheSameFieldsAndMeters() throws Exception {
    MemoryNetwork network = new MemoryNetwork();
    try (RaftLogNode node = startNode(network);
        RaftLogClient client =
            RaftLogClient.builder().cluster("test").token("any").transport(network.dial()).start();
        AdminServer admin = AdminServer.builder(node).address("127.0.0.1:0").token(TOKEN).start();
        var context =
            Contexts.on(node, new Object(), "MANAGEMENT_ENDPOINTS_WEB_EXPOSURE_INCLUDE=raftlog")) {
      client.log("orders").producer("shop").join().send(Message.ofText("tea")).join();
      startConsumers(node.log("orders"));
      SimpleMeterRegistry registry = context.getBean(SimpleMeterRegistry.class);
      await()
          .atMost(TIMEOUT)
          .until(
              () ->
                  registry.find("raftlog.client.quota.used").gauge() != null
                      && registry.find("raftlog.subscription.outbox.age").gauge() != null
                      && registry.find("raftlog.subscription.lag.time").gauges().size() == 2);

      check("admin-status", () -> lines(get(admin, "/v1/status")));
      check(
          "actuator", () -> lines(json.valueToTree(context.getBean(RaftLogEndpoint.class).node())));
      check("meters", () -> meters(registry));
    }
  }

  private static RaftLogNode startNode(MemoryNetwork network) throws Exception {
    RaftLogNode node =
        RaftLogNode.builder("n1")
            .cluster("test")
            .members("n1=n1")
            .transport(network.transport())
            .storage(new MemoryStorage())
            .log("orders")
            .log("shared")
            .indexKeys("orders")
            .start();
    Table.host(node, "shared").put("key", new byte[1]).join();
    node.serveClients(
        network.listen(), token -> Optional.of(ClientRights.of("shop").allowAll("*")));
    node.awaitReady(TIMEOUT);
    return node;
  }

  private static void startConsumers(RaftLog log) {
    ConsumerFeed failing =
        log.consume(
            "mails",
            ConsumeOptions.DEFAULT.withSlices(2).withAttempts(1),
            record -> {
              throw new IOException("mailbox full");
            });
    ConsumerFeed relay = log.consume("outbox/shop", record -> {});
    ConsumerInternals.of(relay).setOutboxBacklog(new OutboxBacklog(12, 3, Duration.ofHours(2)));
    await().atMost(TIMEOUT).until(() -> failing.status().state() == ConsumerStatus.State.BLOCKED);
  }

  private JsonNode get(AdminServer admin, String path) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + admin.address().getPort() + path))
            .header("Authorization", "Bearer " + TOKEN)
            .build();
    return json.readTree(http.send(request, HttpResponse.BodyHandlers.ofString()).body());
  }

  private static List<String> lines(JsonNode root) {
    List<String> lines = new ArrayList<>();
    flatten("", root, lines);
    return lines;
  }

  private static void flatten(String path, JsonNode node, List<String> lines) {
    if (node.isEmpty()) {
      lines.add(path + " = " + (VARYING.matcher(path).matches() ? node.getNodeType() : node));
    } else if (node.isArray()) {
      for (int i = 0; i < node.size(); i++) {
        flatten(path + "[" + i + "]", node.get(i), lines);
      }
    } else {
      node.properties()
          .forEach(each -> flatten(path + "." + each.getKey(), each.getValue(), lines));
    }
  }

  private static List<String> meters(SimpleMeterRegistry registry) {
    return registry.getMeters().stream()
        .map(
            meter ->
                "%s %s %s"
                    .formatted(
                        meter.getId().getName(),
                        meter.getId().getType(),
                        meter.getId().getTags().stream().map(tag -> tag.getKey()).toList()))
        .distinct()
        .sorted()
        .toList();
  }

  private static void check(String name, Callable<List<String>> report) throws Exception {
    Path file = GOLDEN.resolve(name + ".txt");
    if (Boolean.getBoolean("golden.update")) {
      Files.createDirectories(GOLDEN);
      Files.write(file, report.call());
    }
    List<String> expected = Files.readAllLines(file);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(report.call()).containsExactlyElementsOf(expected));
  }
}
