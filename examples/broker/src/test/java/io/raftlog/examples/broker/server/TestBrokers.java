package io.raftlog.examples.broker.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.MessageOrBuilder;
import io.raftlog.RaftLogNode;
import io.raftlog.examples.broker.Json;
import io.raftlog.examples.broker.proto.Batch;
import io.raftlog.examples.broker.proto.Message;
import io.raftlog.examples.broker.proto.PublishRequest;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.parsetools.RecordParser;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Test brokers with in-memory storage and replication, and real HTTP ports. Owned by the test's
 * thread.
 */
public final class TestBrokers implements AutoCloseable {
  static final String HOST = "127.0.0.1";

  record Reply(int status, String body) {}

  public final Vertx vertx = Vertx.vertx();
  final MemoryNetwork network = new MemoryNetwork();
  final List<BrokerService> nodes = new ArrayList<>();
  private final HttpClient http = vertx.createHttpClient();
  private final Context loop = vertx.getOrCreateContext();

  /** Starts the nodes n0, n1 and n2. */
  public void start(Map<String, String> given) {
    Map<String, String> settings = new HashMap<>(given);
    settings.put("BROKER_HTTP_PORT", "0");
    for (String id : List.of("n0", "n1", "n2")) {
      nodes.add(
          new BrokerService(
              new Settings(settings),
              RaftLogNode.builder(id)
                  .cluster("test")
                  .members("n0=a,n1=b,n2=c")
                  .transport(network.transport())
                  .storage(new MemoryStorage())));
    }
    until(() -> nodes.stream().allMatch(node -> node.broker().node().isReady()));
  }

  static void until(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(20)).atMost(Duration.ofSeconds(30)).until(condition);
  }

  public int port(int node) {
    return nodes.get(node).port();
  }

  /**
   * Runs a call on the event loop and waits for its result. Handlers set from another thread could
   * miss the beginning of a response.
   */
  <T> T onLoop(Supplier<Future<T>> call) {
    return Future.<T>future(result -> loop.runOnContext(now -> call.get().onComplete(result)))
        .await();
  }

  /** Sends a GET, or a POST if there is a body. {@code headers} alternates names and values. */
  Reply send(int node, String uri, String body, String... headers) {
    return onLoop(
        () ->
            request(node, uri, body, headers)
                .compose(
                    response ->
                        response
                            .body()
                            .map(text -> new Reply(response.statusCode(), text.toString()))));
  }

  private Future<HttpClientResponse> request(int node, String uri, String body, String... headers) {
    RequestOptions options =
        new RequestOptions()
            .setHost(HOST)
            .setPort(port(node))
            .setURI(uri)
            .setMethod(body.isEmpty() ? HttpMethod.GET : HttpMethod.POST);
    for (int i = 0; i < headers.length; i += 2) {
      options.putHeader(headers[i], headers[i + 1]);
    }
    return http.request(options).compose(request -> request.send(body));
  }

  /** Calls a method as {@code curl -d} does, and expects success. */
  String call(int node, String method, MessageOrBuilder request) {
    Reply reply =
        send(
            node,
            "/v1/" + method,
            Json.print(request),
            "Content-Type",
            "application/x-www-form-urlencoded");
    assertThat(reply.status()).as("%s", reply).isEqualTo(200);
    return reply.body();
  }

  BlockingQueue<String> events(int node, String uri, String... headers) {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    onLoop(
        () ->
            request(node, uri, "", headers)
                .map(
                    response ->
                        response
                            .exceptionHandler(closed -> {})
                            .handler(
                                RecordParser.newDelimited(
                                    "\n\n", event -> events.add(event.toString())))));
    return events;
  }

  /** Parses a batch from an HTTP response body, a WebSocket message or a server-sent event. */
  static Batch batch(String text) {
    return Json.parse(text.substring(text.indexOf('{')), Batch.newBuilder()).build();
  }

  static Batch nextMessages(BlockingQueue<String> stream) throws InterruptedException {
    String text = stream.take();
    return text.contains("\"messages\":[{") ? batch(text) : nextMessages(stream);
  }

  static List<String> texts(Batch batch) {
    return batch.getMessagesList().stream().map(Message::getText).toList();
  }

  static PublishRequest.Builder publishing(String topic, String... texts) {
    PublishRequest.Builder request = PublishRequest.newBuilder().setTopic(topic);
    Stream.of(texts).forEach(text -> request.addMessagesBuilder().setText(text));
    return request;
  }

  @Override
  public void close() {
    vertx.close().await();
    nodes.forEach(BrokerService::close);
  }
}
