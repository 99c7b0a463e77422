package io.raftlog.examples.broker.client;

import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;

/**
 * A broker client for HTTP and gRPC that fails over to the next node when a call fails. Owned by
 * one thread.
 */
final class Nodes {
  /** A permanent failure, which a retry would not fix. */
  static final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean alreadyExists;

    Refused(String reason) {
      this(reason, false);
    }

    Refused(String reason, boolean alreadyExists) {
      super(reason, null, false, false); // The reason is enough, so there is no stack trace.
      this.alreadyExists = alreadyExists;
    }
  }

  static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final long PAUSE_MILLIS = 500;

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<String> urls;
  private int current;

  /** Creates a client from a comma-separated list of node URLs. */
  Nodes(String urls) {
    this.urls = List.of(urls.split(",", -1));
    if (!this.urls.stream().allMatch(url -> url.matches("https?://\\S+|grpc://[^\\s_/]+:\\d+/?"))) {
      throw new Refused(
          "each URL must be like http://127.0.0.1:8080 or grpc://127.0.0.1:8080, but they are "
              + urls);
    }
  }

  /**
   * Calls a method, and retries transient failures indefinitely on each node in turn. The call must
   * therefore be safe to retry.
   */
  <B extends Message.Builder> B call(String method, MessageOrBuilder request, B response)
      throws InterruptedException {
    Message message =
        request instanceof Message.Builder builder ? builder.build() : (Message) request;
    while (true) {
      URI node = URI.create(urls.get(current));
      try {
        if (node.getScheme().equals("grpc")) {
          response.mergeFrom(
              Grpc.call(node, method, message, response.getDefaultInstanceForType()));
        } else {
          JsonFormat.parser().ignoringUnknownFields().merge(post(node, method, message), response);
        }
        return response;
      } catch (IOException e) {
        System.err.println(method + " at " + node + ": " + e);
      }
      current = (current + 1) % urls.size();
      Thread.sleep(PAUSE_MILLIS);
    }
  }

  private String post(URI node, String method, Message message)
      throws IOException, InterruptedException {
    URI uri = node.resolve("/v1/" + method);
    HttpRequest request =
        HttpRequest.newBuilder(uri)
            .timeout(TIMEOUT)
            .POST(BodyPublishers.ofString(JsonFormat.printer().print(message)))
            .build();
    HttpResponse<String> reply = http.send(request, BodyHandlers.ofString());
    String body = reply.body().strip();
    return switch (reply.statusCode()) {
      case 200 -> body;
      case 429, 503 -> throw new IOException(body);
      default ->
          throw new Refused(
              uri + " refused: " + body, body.contains("\"code\":\"ALREADY_EXISTS\""));
    };
  }

  /** Creates a topic or a subscription. If it already exists, it keeps its settings. */
  void createIfAbsent(String method, Message.Builder wanted) throws InterruptedException {
    try {
      call(method, wanted, wanted.build().newBuilderForType());
    } catch (Refused e) {
      if (!e.alreadyExists) {
        throw e;
      }
    }
  }
}
