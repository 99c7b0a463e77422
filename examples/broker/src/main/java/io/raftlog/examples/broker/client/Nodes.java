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

/** Calls one node over HTTP, and the next one when it fails. Owned by one thread. */
final class Nodes {
  /** Repeating the call does not help. */
  static final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1;

    Refused(String reason) {
      super(reason, null, false, false); // The reason says all, so it has no stack trace.
    }
  }

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final long PAUSE_MILLIS = 500;

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<String> urls;
  private int current;

  /** Takes the nodes' URLs, separated by commas. */
  Nodes(String urls) {
    this.urls = List.of(urls.split(",", -1));
    if (!this.urls.stream().allMatch(url -> url.matches("https?://\\S+"))) {
      throw new Refused("each URL must be like http://127.0.0.1:8080, but they are " + urls);
    }
  }

  /** Repeats a call until a node answers it, so the call must be safe to repeat. */
  <B extends Message.Builder> B call(String method, MessageOrBuilder request, B response)
      throws IOException, InterruptedException {
    HttpRequest.Builder post =
        HttpRequest.newBuilder()
            .timeout(TIMEOUT)
            .POST(BodyPublishers.ofString(JsonFormat.printer().print(request)));
    while (true) {
      URI uri = URI.create(urls.get(current)).resolve("/v1/" + method);
      try {
        HttpResponse<String> reply = http.send(post.uri(uri).build(), BodyHandlers.ofString());
        if (reply.statusCode() == 200) {
          JsonFormat.parser().ignoringUnknownFields().merge(reply.body(), response);
          return response;
        }
        if (reply.statusCode() != 429 && reply.statusCode() != 503) {
          throw new Refused(uri + " refused: " + reply.body().strip());
        }
        System.err.println(uri + ": " + reply.body().strip());
      } catch (IOException e) {
        System.err.println(uri + ": " + e);
      }
      current = (current + 1) % urls.size();
      Thread.sleep(PAUSE_MILLIS);
    }
  }
}
