package io.raftlog.trials.broker;

import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import io.raftlog.examples.broker.Json;
import io.raftlog.examples.broker.proto.Batch;
import io.raftlog.examples.broker.proto.Topic;
import io.raftlog.harness.ChildProcess;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import io.raftlog.harness.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Calls random nodes over HTTP. Thread-safe. */
final class BrokerClient {
  private static final Duration ATTEMPT_LIMIT = Duration.ofSeconds(30);

  final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  final AtomicLong unanswered = new AtomicLong();
  private final Collection<ChildProcess> nodes;

  /**
   * Creates a client. The collection is not copied, so the client sees nodes that are started
   * later.
   */
  BrokerClient(Collection<ChildProcess> nodes) {
    this.nodes = nodes;
  }

  static String url(ChildProcess node) {
    return "http://127.0.0.1:" + node.told("port");
  }

  String anyUrl() {
    List<ChildProcess> serving = nodes.stream().filter(node -> node.told("port") > 0).toList();
    return url(serving.get(ThreadLocalRandom.current().nextInt(serving.size())));
  }

  HttpRequest post(String method, MessageOrBuilder request) {
    return HttpRequest.newBuilder(URI.create(anyUrl() + "/v1/" + method))
        .timeout(ATTEMPT_LIMIT)
        .POST(BodyPublishers.ofString(Json.print(request)))
        .build();
  }

  /** Retries a call until a node responds. */
  <B extends Message.Builder> B call(String method, MessageOrBuilder request, B response)
      throws InterruptedException {
    return Json.parse(
        Waiting.forValue(
            "an answer to " + method, ProcessCluster.LIMIT, () -> attempt(post(method, request))),
        response);
  }

  private Optional<String> attempt(HttpRequest request) {
    HttpResponse<String> response =
        http.sendAsync(request, BodyHandlers.ofString()).exceptionally(killed -> null).join();
    if (response == null || response.statusCode() == 503) {
      unanswered.incrementAndGet();
      return Optional.empty();
    }
    TrialException.unless(response.statusCode() == 200, request + " got " + response.body());
    return Optional.of(response.body());
  }

  void createTopic(String name) throws InterruptedException {
    call("CreateTopic", Topic.newBuilder().setTopic(name), Topic.newBuilder());
  }

  /**
   * Passes a node's server-sent events to {@code reader}, until the reader returns false or the
   * stream ends.
   */
  void follow(String url, String topic, long offset, Predicate<Batch> reader)
      throws InterruptedException {
    URI uri = URI.create(url + "/v1/Follow?topic=" + topic + "&offset=" + offset);
    try (Stream<String> lines =
        http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofLines()).body()) {
      boolean unused =
          lines
              .takeWhile(line -> !line.equals("event: error"))
              .filter(line -> line.startsWith("data: "))
              .map(
                  line -> Json.parse(line.substring("data: ".length()), Batch.newBuilder()).build())
              .allMatch(reader);
    } catch (IOException | UncheckedIOException killed) {
      unanswered.incrementAndGet();
    }
  }
}
