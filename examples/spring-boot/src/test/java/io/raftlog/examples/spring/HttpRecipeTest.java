package io.raftlog.examples.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.ClientAccess;
import io.raftlog.Consistency;
import io.raftlog.Header;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.RaftLogs;
import io.raftlog.ReadOptions;
import io.raftlog.harness.Manual;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spring.RaftLogTemplate;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Runs the controller of docs/use/spring.md on a member, and on a client with the ACL of
 * docs/operate/security.md. Brave traces each request, and propagates W3C, B3 and baggage headers.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HttpRecipeTest {
  private static final Path DOCS = Path.of("../../../docs");
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final String TOKEN = "0123456789abcdef";
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @EnableAutoConfiguration
  static class Application {}

  private final MemoryNetwork network = new MemoryNetwork();
  private final List<RaftLogNode> nodes = new ArrayList<>();
  private final List<AutoCloseable> resources = new ArrayList<>();
  private ConfigurableApplicationContext member;
  private ConfigurableApplicationContext client;
  private RaftLog log;
  private long firstOffset;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    Class<?> controller = compileController(folder);
    for (String id : List.of("n1", "n2", "n3")) {
      nodes.add(
          RaftLogNode.builder(id)
              .cluster("shop")
              .members("n1=n1,n2=n2,n3=n3")
              .transport(network.transport())
              .storage(new MemoryStorage())
              .log("orders", LogOptions.builder().appendTimeout(Duration.ofSeconds(2)).build())
              .indexKeys("orders")
              .start());
    }
    resources.addAll(nodes);
    log = nodes.get(0).log("orders");
    String page = Files.readString(DOCS.resolve("operate/security.md"));
    String rules =
        page.substring(page.indexOf("principal billing"), page.indexOf("principal shop"))
            .replace("${BILLING_TOKEN}", TOKEN);
    nodes
        .get(1)
        .serveClients(
            network.listen(),
            ClientAccess.ofFile(Files.writeString(folder.resolve("rules"), rules)));
    RaftLogClient remote =
        RaftLogClient.builder().cluster("shop").token(TOKEN).transport(network.dial("n2")).start();
    resources.add(0, remote);
    member = serve(controller, nodes.get(0));
    client = serve(controller, remote);
  }

  private Class<?> compileController(Path folder) throws IOException, ClassNotFoundException {
    List<String> arguments = new ArrayList<>(List.of("-proc:none", "-parameters"));
    for (String name : List.of("Billing", "Orders")) {
      String code = new Manual(DOCS).block("use/spring.md", "class " + name);
      arguments.add(Files.writeString(folder.resolve(name + ".java"), code).toString());
    }
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, arguments.toArray(String[]::new)))
        .isZero();
    URLClassLoader loader = new URLClassLoader(new URL[] {folder.toUri().toURL()});
    resources.add(loader);
    return loader.loadClass("Orders");
  }

  private ConfigurableApplicationContext serve(Class<?> controller, RaftLogs logs) {
    ConfigurableApplicationContext context =
        new SpringApplicationBuilder(Application.class, controller)
            .initializers(beans -> beans.getBeanFactory().registerSingleton("logs", logs))
            .run(
                "--spring.config.name=http-recipe",
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--management.tracing.propagation.produce=w3c,b3,b3_multi",
                "--management.tracing.baggage.remote-fields=attempt");
    resources.add(0, context);
    return context;
  }

  @BeforeEach
  void rememberTheEnd() {
    firstOffset = endOffset();
  }

  @AfterAll
  void stop() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  @Test
  void shouldStoreSixtyConcurrentOrdersOnceAlthoughBothInstancesReceiveThem() throws Exception {
    List<Callable<Long>> calls = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      int count = i;
      calls.add(() -> place(member, "busy-" + count, order(count)));
      calls.add(() -> place(client, "busy-" + count, order(count)));
    }
    ExecutorService callers = Executors.newCachedThreadPool();
    resources.add(callers::shutdownNow);

    List<Future<Long>> offsets = callers.invokeAll(calls);

    for (int i = 0; i < offsets.size(); i++) {
      assertThat(record(offsets.get(i).get()).text()).isEqualTo(order(i / 2));
    }
    assertThat(endOffset()).isEqualTo(firstOffset + 60);
  }

  @Test
  void shouldRecognizeARetryInAnotherTraceWithOtherBaggage() {
    assertThat(place(member, "traced", order(1))).isEqualTo(firstOffset);
    assertThat(place(client, "traced", order(1))).isEqualTo(firstOffset);

    assertThat(record(firstOffset).headers())
        .extracting(Header::name)
        .contains("traceparent")
        .doesNotContain("b3", "X-B3-TraceId", "baggage", "attempt");
    long plain =
        member.getBean(RaftLogTemplate.class).append("orders", "plain", LIMIT).join().offset();
    assertThat(record(plain).headers()).extracting(Header::name).contains("b3", "X-B3-TraceId");
  }

  @Test
  void shouldRejectBadRequestsAndAcceptTheNextOrder() {
    assertThat(place(member, "used", order(1))).isEqualTo(firstOffset);

    for (ConfigurableApplicationContext instance : List.of(member, client)) {
      assertThat(retry(instance, "used", order(2)).statusCode()).isEqualTo(422);
      assertThat(retry(instance, null, order(1)).statusCode()).isEqualTo(400);
      assertThat(retry(instance, "", order(1)).statusCode()).isEqualTo(400);
      assertThat(retry(instance, "k".repeat(256), order(1)).statusCode()).isEqualTo(400);
      assertThat(retry(instance, "next", "{\"count\":\"three\"}").statusCode()).isEqualTo(400);
      String large = order(1).replace("tea", "x".repeat(LogOptions.DEFAULT_MAX_PAYLOAD_BYTES));
      assertThat(retry(instance, "next", large).statusCode()).isEqualTo(400);
    }

    assertThat(place(client, "next", order(3))).isEqualTo(firstOffset + 1);
  }

  @Test
  void shouldRespondWith503WhenRepliesAreLostAndStoreTheRetryOnce() throws Exception {
    // The member can still send, so the order can reach the log without the member's knowledge.
    nodes.subList(1, 3).forEach(other -> network.cut(other.id(), nodes.get(0).id()));
    try {
      assertThat(post(member, "lost", order(1)).statusCode()).isEqualTo(503);
    } finally {
      network.heal();
    }

    assertThat(place(client, "lost", order(1))).isEqualTo(firstOffset);
    assertThat(place(member, "lost", order(1))).isEqualTo(firstOffset);
    assertThat(endOffset()).isEqualTo(firstOffset + 1);
  }

  private static String order(int count) {
    return "{\"item\":\"tea\",\"count\":" + count + "}";
  }

  private static long place(ConfigurableApplicationContext instance, String key, String body) {
    HttpResponse<String> response = retry(instance, key, body);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return Long.parseLong(response.body());
  }

  /** Retries after status 503, as the page tells callers to do. */
  private static HttpResponse<String> retry(
      ConfigurableApplicationContext instance, String key, String body) {
    return await()
        .atMost(LIMIT)
        .pollDelay(Duration.ZERO)
        .pollInSameThread()
        .dontCatchUncaughtExceptions()
        .until(() -> post(instance, key, body), response -> response.statusCode() != 503);
  }

  private static HttpResponse<String> post(
      ConfigurableApplicationContext instance, String key, String body)
      throws IOException, InterruptedException {
    String port = instance.getEnvironment().getProperty("local.server.port");
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/orders"))
            .header("Content-Type", "application/json")
            .header("attempt", UUID.randomUUID().toString())
            .timeout(LIMIT)
            .POST(BodyPublishers.ofString(body));
    if (key != null) {
      request.header("Idempotency-Key", key);
    }
    return HTTP.send(request.build(), BodyHandlers.ofString());
  }

  private long endOffset() {
    return await()
        .atMost(LIMIT)
        .pollDelay(Duration.ZERO)
        .ignoreExceptions()
        .until(() -> log.endOffset(Consistency.LINEARIZABLE).join(), end -> true);
  }

  private LogRecord record(long offset) {
    return log.read(offset, ReadOptions.DEFAULT.withAtLeast(offset + 1)).join().records().get(0);
  }
}
