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
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The service in a process of its own, the only member of its cluster. */
@Tag("long")
class OrdersServiceTest {
  private static final Pattern PORT = Pattern.compile("serves HTTP at port (\\d+)");

  private final HttpClient client = HttpClient.newHttpClient();

  @Test
  void shouldStoreAnOrderOnceAndAnswerProbes(@TempDir Path directory) throws Exception {
    // given
    Path output = directory.resolve("output.txt");
    Process process = start(directory, output);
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

      // and: it ends as systemd and Kubernetes ask it to
      process.destroy();
      assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
      assertThat(process.exitValue()).isEqualTo(143);
    } finally {
      process.destroyForcibly();
    }
  }

  private static Process start(Path directory, Path output) throws IOException {
    ProcessBuilder builder =
        JavaProcess.QUICK
            .running(OrdersService.class.getName(), List.of())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().put("NODE_ID", "n1");
    builder.environment().put("MEMBERS", "n1=" + FreePorts.address());
    builder.environment().put("DATA_DIR", directory.resolve("n1").toString());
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
