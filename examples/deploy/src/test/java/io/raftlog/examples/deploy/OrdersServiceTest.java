package io.raftlog.examples.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.harness.FreePorts;
import io.raftlog.harness.JavaProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the service in two processes: as the only member of a cluster, and as a client. */
@Tag("long")
@Tag("full")
class OrdersServiceTest {
  private static final Pattern PORT = Pattern.compile("serves HTTP at port (\\d+)");

  private final HttpClient client = HttpClient.newHttpClient();

  @Test
  void shouldStoreAnOrderOnceAndAnswerProbes(@TempDir Path directory) throws Exception {
    // given
    Path output = directory.resolve("output.txt");
    Path clientOutput = directory.resolve("client.txt");
    String token = "0123456789abcdef";
    Path tokenFile = Files.writeString(directory.resolve("token"), token + "\n");
    Path rules =
        Files.writeString(
            directory.resolve("rules"), "principal a\ntoken " + token + "\nallow all orders");
    List<Integer> ports = FreePorts.find(2);
    String servers = "127.0.0.1:" + ports.get(1);
    Process process =
        start(
            output,
            Map.of(
                "NODE_ID",
                "n1",
                "MEMBERS",
                "n1=127.0.0.1:" + ports.get(0),
                "DATA_DIR",
                directory.resolve("n1").toString(),
                "CLIENT_RULES_FILE",
                rules.toString(),
                "SERVE_ADDRESS",
                servers));
    Process ofClient =
        start(clientOutput, Map.of("SERVERS", servers, "CLIENT_TOKEN_FILE", tokenFile.toString()));
    try {
      String url = "http://127.0.0.1:" + awaitPort(process, output);

      // when
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertThat(get(url + "/ready").statusCode()).isEqualTo(200));

      // then
      assertThat(get(url + "/alive").statusCode()).isEqualTo(200);
      assertThat(put(url + "/orders/shop-1/0", "order 1")).isEqualTo("APPENDED at offset 0\n");
      assertThat(put(url + "/orders/shop-1/0", "order 1")).isEqualTo("DUPLICATE at offset 0\n");
      assertThat(get(url + "/orders/0").body()).isEqualTo("0: order 1\nnext: /orders/1\n");
      assertThat(get(url + "/orders/").statusCode()).isEqualTo(400);

      // and: a client serves the same log
      String clientUrl = "http://127.0.0.1:" + awaitPort(ofClient, clientOutput);
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> get(clientUrl + "/ready").statusCode() == 200);
      assertThat(put(clientUrl + "/orders/shop-1/1", "order 2"))
          .isEqualTo("APPENDED at offset 1\n");

      // and: both processes recognize the same request
      for (String each : List.of(clientUrl, url)) {
        HttpRequest order =
            HttpRequest.newBuilder(URI.create(each + "/orders"))
                .header("Idempotency-Key", "ann-1")
                .POST(BodyPublishers.ofString("order 3"))
                .build();
        assertThat(client.send(order, BodyHandlers.ofString()).body())
            .isEqualTo("stored at offset 2\n");
      }

      // and: the member exits on SIGTERM, which systemd and Kubernetes send to stop it
      process.destroy();
      assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
      assertThat(process.exitValue()).isEqualTo(143);
    } finally {
      process.destroyForcibly();
      ofClient.destroyForcibly();
    }
  }

  private static Process start(Path output, Map<String, String> role) throws IOException {
    ProcessBuilder builder =
        JavaProcess.QUICK
            .running(OrdersService.class.getName(), List.of())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().putAll(role);
    builder.environment().put("HTTP_PORT", "0");
    builder.environment().put("PLAIN_TCP", "true");
    return builder.start();
  }

  private static String awaitPort(Process process, Path output) {
    return await()
        .atMost(Duration.ofMinutes(1))
        .failFast(() -> assertThat(process.isAlive()).as(Files.readString(output)).isTrue())
        .until(
            () -> {
              Matcher port = PORT.matcher(Files.readString(output));
              return port.find() ? port.group(1) : "";
            },
            port -> !port.isEmpty());
  }

  private HttpResponse<String> get(String url) throws IOException, InterruptedException {
    return client.send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString());
  }

  private String put(String url, String body) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url)).PUT(BodyPublishers.ofString(body)).build();
    return client.send(request, BodyHandlers.ofString()).body();
  }
}
