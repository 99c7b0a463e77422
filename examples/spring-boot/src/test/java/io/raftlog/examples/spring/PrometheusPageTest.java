package io.raftlog.examples.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.raftlog.RaftLogNode;
import io.raftlog.RaftLogs;
import io.raftlog.harness.Manual;
import io.raftlog.spring.RaftLogTemplate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Follows docs/operate/prometheus.md, and requests the paths of its scrape configuration. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PrometheusPageTest {
  @EnableAutoConfiguration
  static class Application {}

  private ConfigurableApplicationContext context;

  @BeforeAll
  void start() throws IOException {
    context =
        new SpringApplicationBuilder(Application.class)
            .run(
                "--spring.config.name=prometheus-page",
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--raftlog.in-memory=true",
                "--raftlog.logs=orders",
                "--management.tracing.sampling.probability=1",
                "--" + block("exposure.include").strip(),
                "--" + block("exemplars").strip());
  }

  @AfterAll
  void stop() {
    context.close();
  }

  @Test
  void shouldRunWithTheDependenciesOfThePage() throws IOException {
    List<String> artifacts =
        Pattern.compile("<artifactId>(.+)</")
            .matcher(block("starter-actuator") + block("raftlog-micrometer"))
            .results()
            .map(match -> match.group(1))
            .toList();

    assertThat(System.getProperty("java.class.path")).contains(artifacts);
  }

  @Test
  void shouldServeSpringsMetricsWithoutExemplarsOnCounts() throws Exception {
    int port = context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    Observation.createNotStarted("request", context.getBean(ObservationRegistry.class))
        .observe(() -> context.getBean(RaftLogTemplate.class).append("orders", "tea").join());

    String metrics = scrape(port, "Spring Boot");

    assertThat(metrics)
        .contains(
            "raftlog_node_alive{", "raftlog_appends_total{", "request_seconds_count{", "# EOF");
    assertThat(metrics.lines()).noneMatch(line -> line.matches("\\w+_count\\{.* # \\{.*"));
  }

  @Test
  void shouldServeMetricsInPlainJava(@TempDir Path folder) throws Exception {
    Path source =
        Files.writeString(folder.resolve("MetricsServer.java"), block("class MetricsServer"));
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", source.toString()))
        .isZero();
    try (URLClassLoader loader = new URLClassLoader(new URL[] {folder.toUri().toURL()})) {
      HttpServer server =
          (HttpServer)
              loader
                  .loadClass("MetricsServer")
                  .getMethod("start", RaftLogs.class, InetSocketAddress.class)
                  .invoke(
                      null,
                      context.getBean(RaftLogNode.class),
                      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      try {
        assertThat(scrape(server.getAddress().getPort(), "plain Java"))
            .contains("raftlog_node_alive{", "raftlog_appends_total{");
      } finally {
        server.stop(0);
      }
    }
  }

  /**
   * Requests the path that has a comment in the scrape configuration. Prefers OpenMetrics, as
   * Prometheus does.
   */
  private static String scrape(int port, String comment) throws IOException, InterruptedException {
    Matcher path =
        Pattern.compile("metrics_path: (\\S+) # " + comment).matcher(block("scrape_configs"));
    assertThat(path.find()).isTrue();
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path.group(1)))
            .header(
                "Accept",
                "application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5")
            .timeout(Duration.ofMinutes(1))
            .build();
    return HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body();
  }

  private static String block(String text) throws IOException {
    return new Manual(Path.of("../../../docs")).block("operate/prometheus.md", text);
  }
}
