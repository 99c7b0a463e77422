package io.raftlog.examples.broker.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftlog.examples.broker.proto.Message;
import io.raftlog.examples.broker.proto.Subscription;
import io.raftlog.examples.broker.proto.Topic;
import io.raftlog.examples.broker.server.TestBrokers;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
@Tag("slow")
@Tag("full")
class ClientsTest {
  @AutoClose private final TestBrokers brokers = new TestBrokers();

  @AutoClose("shutdownNow")
  private final ExecutorService thread = Executors.newSingleThreadExecutor();

  private static BufferedReader lines(String text) {
    return new BufferedReader(new StringReader(text));
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "grpc"})
  void shouldFailOverOnTransientErrorsButNotOnPermanentErrors(String scheme)
      throws IOException, InterruptedException {
    brokers.start(Map.of());
    int busy =
        brokers
            .vertx
            .createHttpServer()
            .requestHandler(request -> request.response().setStatusCode(503).end())
            .listen(0, "127.0.0.1")
            .await()
            .actualPort();
    String urls =
        scheme + "://127.0.0.1:" + busy + "," + scheme + "://127.0.0.1:" + brokers.port(1);
    Nodes nodes = new Nodes(urls);
    assertThatThrownBy(() -> Publisher.publish(nodes, "t", lines("a")))
        .hasMessageContaining("no such topic");
    nodes.call("CreateTopic", Topic.newBuilder().setTopic("t"), Topic.newBuilder());
    Subscription.Builder existing = Subscription.newBuilder().setTopic("t").setSubscription("g");
    nodes.call("Subscribe", existing, Subscription.newBuilder());
    assertThatThrownBy(
            () -> nodes.call("Subscribe", existing.setOrdered(true), Subscription.newBuilder()))
        .hasMessageContaining("other settings: [ordered]");
    assertThatThrownBy(() -> Publisher.publish(nodes, "t", lines("x".repeat(1 << 20))))
        .isInstanceOf(Nodes.Refused.class);
    BlockingQueue<String> received = new LinkedBlockingQueue<>();

    Publisher.publish(nodes, "t", lines("a\n\"ü\""));
    var unused =
        thread.submit(
            () -> {
              Subscriber.consume(
                  new Nodes(urls), "t", "g", message -> received.add(message.getText()));
              return null;
            });

    assertThat(List.of(received.take(), received.take())).containsExactly("a", "\"ü\"");
  }

  @Test
  void shouldPrintBinaryDataAsBase64AndRejectInvalidUrls() {
    Message data = Message.newBuilder().setData(ByteString.copyFromUtf8("hello")).build();

    assertThat(Subscriber.body(data)).isEqualTo("base64:aGVsbG8=");
    assertThatThrownBy(() -> new Nodes("node:8080")).hasMessageContaining("like http://");
  }
}
