package io.raftlog.trials.shop;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.raftlog.trials.ChildProcess;
import io.raftlog.trials.TrialException;
import io.raftlog.trials.Waiting;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends each request to a random node, and repeats it with its key until it is answered.
 * Thread-safe.
 */
final class ShopClient {
  private static final Duration ATTEMPT_LIMIT = Duration.ofSeconds(20);

  /** Every fifth change is sent again although it was answered. */
  private static final int REPEAT_EVERY = 5;

  record Response(int status, JsonNode body) {
    JsonNode expect(int expected) {
      if (status != expected) {
        throw new TrialException("expected status " + expected + ", got " + this);
      }
      return body;
    }
  }

  final AtomicLong changes = new AtomicLong();
  final AtomicLong unanswered = new AtomicLong();
  final AtomicLong repeated = new AtomicLong();
  final Map<String, Long> answersByNode = new ConcurrentHashMap<>();

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final JsonMapper json = new JsonMapper();
  private final Collection<ChildProcess> nodes;

  /** Takes a live view of the nodes. */
  ShopClient(Collection<ChildProcess> nodes) {
    this.nodes = nodes;
  }

  Response change(String method, String path, Map<String, ?> fields) throws InterruptedException {
    long key = changes.incrementAndGet();
    HttpRequest.Builder request =
        HttpRequest.newBuilder()
            .header("Idempotency-Key", "key-" + key)
            .method(
                method, HttpRequest.BodyPublishers.ofString(json.valueToTree(fields).toString()));
    Response first = send(request, path);
    if (key % REPEAT_EVERY == 0) {
      Response second = send(request, path);
      if (!second.equals(first)) {
        throw new TrialException(method + " " + path + " got " + first + ", and then " + second);
      }
      repeated.incrementAndGet();
    }
    return first;
  }

  /** Reads all pages of a list, and returns the values by id. */
  Map<String, JsonNode> list(String path) throws InterruptedException {
    NavigableMap<String, JsonNode> all = new TreeMap<>();
    int before;
    do {
      before = all.size();
      send(HttpRequest.newBuilder(), path + "?after=" + (all.isEmpty() ? "" : all.lastKey()))
          .expect(200)
          .forEach(value -> all.put(value.path("id").asText(), value));
    } while (all.size() > before);
    return all;
  }

  private Response send(HttpRequest.Builder request, String path) throws InterruptedException {
    return Waiting.forValue(
        "an answer from " + path, ShopTrial.LIMIT, () -> attempt(request, path));
  }

  private Optional<Response> attempt(HttpRequest.Builder request, String path) {
    List<ChildProcess> serving =
        nodes.stream().filter(node -> node.isAlive() && node.told("port") > 0).toList();
    if (serving.isEmpty()) {
      throw new TrialException("no node is running");
    }
    ChildProcess node = serving.get(ThreadLocalRandom.current().nextInt(serving.size()));
    request.uri(URI.create("http://127.0.0.1:" + node.told("port") + path)).timeout(ATTEMPT_LIMIT);
    try {
      HttpResponse<byte[]> response =
          http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
      if (response.statusCode() != 503) {
        answersByNode.merge(node.nodeId(), 1L, Long::sum);
        return Optional.of(new Response(response.statusCode(), json.readTree(response.body())));
      }
    } catch (IOException e) {
      // The node was killed, or is slow. The outcome is unknown, as after status 503.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    unanswered.incrementAndGet();
    return Optional.empty();
  }
}
