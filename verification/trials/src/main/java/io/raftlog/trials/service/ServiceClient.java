package io.raftlog.trials.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.raftlog.harness.ChildProcess;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import io.raftlog.harness.Waiting;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An HTTP client that sends each request to a random node, and retries it with the same idempotency
 * key until a node responds. Thread-safe.
 */
public final class ServiceClient {
  private static final Duration ATTEMPT_LIMIT = Duration.ofSeconds(20);

  /** Every fifth write request is resent after its response has arrived, to test idempotency. */
  private static final int REPEAT_EVERY = 5;

  public record Response(int status, JsonNode body) {
    public JsonNode expect(int expected) {
      if (status != expected) {
        throw new TrialException("expected status " + expected + ", got " + this);
      }
      return body;
    }
  }

  public final AtomicLong changes = new AtomicLong();
  public final AtomicLong unanswered = new AtomicLong();
  public final AtomicLong repeated = new AtomicLong();
  public final Map<String, Long> answersByNode = new ConcurrentHashMap<>();

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final JsonMapper json = new JsonMapper();
  private final Collection<ChildProcess> nodes;

  /**
   * Creates a client. The collection is not copied, so the client sees nodes that are started
   * later.
   */
  public ServiceClient(Collection<ChildProcess> nodes) {
    this.nodes = nodes;
  }

  /**
   * Sends a write request with a new idempotency key. Some requests are deliberately sent twice,
   * and both responses must be equal.
   */
  public Response change(String method, String path, Map<String, ?> fields)
      throws InterruptedException {
    long key = changes.incrementAndGet();
    HttpRequest.Builder request = keyed(key, method, fields);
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

  /**
   * Sends a POST request with a new idempotency key. Unlike {@link #change}, it never sends a
   * deliberate duplicate.
   */
  public Response post(String path, Map<String, ?> fields) throws InterruptedException {
    return send(keyed(changes.incrementAndGet(), "POST", fields), path);
  }

  private HttpRequest.Builder keyed(long key, String method, Map<String, ?> fields) {
    return HttpRequest.newBuilder()
        .header("Idempotency-Key", "key-" + key)
        .method(method, HttpRequest.BodyPublishers.ofString(json.valueToTree(fields).toString()));
  }

  public JsonNode get(String path) throws InterruptedException {
    return send(HttpRequest.newBuilder(), path).expect(200);
  }

  /** Reads all pages of a list, and returns the values by id. */
  public Map<String, JsonNode> list(String path) throws InterruptedException {
    Map<String, JsonNode> all = new TreeMap<>();
    JsonNode page = get(path);
    while (!page.isEmpty()) {
      for (JsonNode value : page) {
        TrialException.unless(
            all.put(value.path("id").asText(), value) == null, path + " lists an id twice");
      }
      page = get(path + "?after=" + page.get(page.size() - 1).path("id").asText());
    }
    return all;
  }

  private Response send(HttpRequest.Builder request, String path) throws InterruptedException {
    return Waiting.forValue(
        "an answer from " + path, ProcessCluster.LIMIT, () -> attempt(request, path));
  }

  private Optional<Response> attempt(HttpRequest.Builder request, String path) {
    List<ChildProcess> serving =
        nodes.stream().filter(node -> node.isAlive() && node.told("port") > 0).toList();
    if (serving.isEmpty()) {
      return Optional.empty();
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
