package io.raftlog.examples.broker.server;

import static io.raftlog.examples.broker.server.TestBrokers.batch;
import static io.raftlog.examples.broker.server.TestBrokers.publishing;
import static io.raftlog.examples.broker.server.TestBrokers.texts;
import static io.raftlog.examples.broker.server.TestBrokers.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.examples.broker.proto.NodeStatus;
import io.raftlog.examples.broker.proto.PullRequest;
import io.raftlog.examples.broker.proto.Subscription;
import io.raftlog.examples.broker.proto.Topic;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("long")
@Tag("full")
class BrokerFailoverTest {
  private static final PullRequest PULL =
      PullRequest.newBuilder()
          .setTopic("t")
          .setSubscription("g")
          .setMaxMessages(1)
          .setWaitSeconds(30)
          .build();

  @AutoClose private final TestBrokers brokers = new TestBrokers();

  private void start(int retentionSeconds, Map<String, String> settings) {
    brokers.start(settings);
    brokers.call(
        0, "CreateTopic", Topic.newBuilder().setTopic("t").setRetentionSeconds(retentionSeconds));
    brokers.call(
        0,
        "Subscribe",
        Subscription.newBuilder()
            .setTopic("t")
            .setSubscription("g")
            .setLeaseSeconds(1)
            .setOrdered(true));
    brokers.call(0, "Publish", publishing("t", "a", "b"));
  }

  private NodeStatus status(int node) {
    return brokers.nodes.get(node).broker().status();
  }

  private void isolate(int node) {
    brokers.network.isolate(brokers.nodes.get(node).broker().node().id());
  }

  @Test
  void shouldResumeDeliveryAfterLeaderFailover() {
    start(0, Map.of());
    int leader = Integer.parseInt(status(0).getLeader().substring(1));
    int other = (leader + 1) % 3;
    brokers.call(leader, "Ack", batch(brokers.call(leader, "Pull", PULL)).getReceipt());
    brokers.call(leader, "Pull", PULL);

    isolate(leader);
    brokers.call(other, "Publish", publishing("t", "c"));

    assertThat(texts(batch(brokers.call(other, "Pull", PULL.toBuilder().setMaxMessages(9)))))
        .containsExactly("b", "c");
    assertThat(status(other).getLeader()).isNotEqualTo("n" + leader);
  }

  @Test
  void shouldEndStreamOfNodeWithoutMajority() {
    start(0, Map.of());
    BlockingQueue<String> events = brokers.events(0, "/v1/Follow?topic=t");

    isolate(0);
    TestBrokers.Reply reconnected =
        brokers.send(0, "/v1/Follow?topic=t", "", "Accept", "text/event-stream");

    assertThat(reconnected.status()).as("an EventSource reconnects only after 200").isEqualTo(200);
    assertThat(reconnected.body())
        .contains("event: error", "UNAVAILABLE", "repeat the call")
        .doesNotContain("Exception");
    until(() -> events.stream().anyMatch(event -> event.contains("UNAVAILABLE")));
    until(() -> brokers.send(0, "/ready", "").status() == 503);
    assertThat(brokers.send(0, "/v1/Status", "").body()).contains("\"leader\":\"\"");
  }

  @Test
  void shouldReportMessagesDeletedByRetention() {
    start(1, Map.of());

    until(() -> status(0).getTopics(0).getStartOffset() == 2);

    assertThat(texts(batch(brokers.call(0, "Pull", PULL.toBuilder().setWaitSeconds(0))))).isEmpty();
    assertThat(status(0).getTopics(0).getSubscriptions(0).getExpired()).isEqualTo(2);
    assertThat(brokers.send(0, "/v1/Follow?topic=t&offset=0", "").status()).isEqualTo(416);
  }

  @Test
  void shouldDisconnectClientsThatDoNotRead() throws IOException {
    start(0, Map.of("BROKER_WRITE_SECONDS", "2"));
    for (int i = 0; i < 30; i++) {
      brokers.call(0, "Publish", publishing("t", "<".repeat(60_000)));
    }
    String get = "GET /v1/Follow?topic=t&offset=0 HTTP/1.1\r\nHost: localhost\r\n";
    String upgrade =
        """
        Connection: Upgrade\r
        Upgrade: websocket\r
        Sec-WebSocket-Version: 13\r
        Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r
        """;

    try (Socket events = new Socket(InetAddress.getLoopbackAddress(), brokers.port(0));
        Socket webSocket = new Socket(InetAddress.getLoopbackAddress(), brokers.port(0))) {
      events.getOutputStream().write((get + "\r\n").getBytes(UTF_8));
      webSocket.getOutputStream().write((get + upgrade + "\r\n").getBytes(UTF_8));
      assertThat(webSocket.getInputStream().read()).as("the handshake's answer").isEqualTo('H');

      // Reading would unblock the server, so detect the disconnect by writing harmless data: an
      // empty line for HTTP, and a pong frame for the WebSocket.
      until(() -> isClosed(events, '\r', '\n') && isClosed(webSocket, 0x8a, 0x80, 0, 0, 0, 0));
    }
    until(() -> brokers.nodes.get(0).broker().deliveryBytes() == 0);
  }

  private static boolean isClosed(Socket socket, int... harmless) {
    try {
      for (int next : harmless) {
        socket.getOutputStream().write(next);
      }
      return false;
    } catch (IOException reset) {
      return true;
    }
  }

  @Test
  void shouldAcceptPublishesAtTheSubscriberLimit() {
    start(0, Map.of("BROKER_MAX_SUBSCRIBERS", "1"));
    brokers.events(0, "/v1/Follow?topic=t");

    assertThat(brokers.send(0, "/v1/Follow?topic=t", "").status()).isEqualTo(429);
    assertThat(brokers.send(0, "/v1/Follow?topic=t", "", "Accept", "text/event-stream").status())
        .as("an EventSource reconnects only after 200")
        .isEqualTo(200);
    brokers.call(0, "Publish", publishing("t", "c"));
  }
}
