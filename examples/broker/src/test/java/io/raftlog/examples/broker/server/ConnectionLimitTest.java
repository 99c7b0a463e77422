package io.raftlog.examples.broker.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
@Tag("full")
@Timeout(60)
class ConnectionLimitTest {
  @AutoClose private final TestBrokers brokers = new TestBrokers();

  @Test
  void shouldCountSilentConnectionsAndStillAnswerProbes() throws IOException {
    brokers.start(Map.of("BROKER_MAX_SUBSCRIBERS", "1", "BROKER_EXTRA_CONNECTIONS", "1"));

    PrintStream original = System.err;
    ByteArrayOutputStream logged = new ByteArrayOutputStream();
    System.setErr(new PrintStream(logged, true, UTF_8));
    try (Socket first = connect();
        Socket second = connect();
        Socket excess = connect()) {
      assertThat(excess.getInputStream().read()).isEqualTo(-1);
      await()
          .ignoreExceptions()
          .atMost(Duration.ofSeconds(30))
          .until(() -> brokers.send(0, "/ready", "").status() == 200);
      assertThat(brokers.send(0, "/v1/Status", "").body()).contains("connection limit reached (2)");

      first.shutdownOutput();
      second.shutdownOutput();
      TestBrokers.until(() -> brokers.send(0, "/v1/Status", "").status() == 200);
    } finally {
      System.setErr(original);
    }
    assertThat(logged.toString(UTF_8)).contains("connection limit reached (2)");
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), brokers.port(0));
    socket.setSoTimeout(30_000);
    return socket;
  }
}
