package io.raftlog.harness.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class TcpProxyTest {
  private static final int LIMIT_MILLIS = 60_000;

  @Test
  void shouldForwardUntilConnectionsAreDropped() throws IOException {
    try (ServerSocket server = listen();
        TcpProxy proxy = TcpProxy.start(server.getLocalPort());
        Socket client = connect(proxy);
        Socket accepted = server.accept()) {
      assertForwards(client, accepted);
      assertForwards(accepted, client);

      proxy.dropConnections();

      assertThat(client.getInputStream().read()).isEqualTo(-1);
      assertThat(accepted.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void shouldKeepOldConnectionsSilentWhileNewConnectionsReachAnotherServer() throws IOException {
    try (ServerSocket first = listen();
        ServerSocket second = listen();
        TcpProxy proxy = TcpProxy.start(first.getLocalPort());
        Socket old = connect(proxy)) {
      try (Socket accepted = first.accept()) {
        proxy.silence();
        proxy.forwardTo(second.getLocalPort());
        accepted.getOutputStream().write(1);
      }

      try (Socket client = connect(proxy);
          Socket accepted = second.accept()) {
        assertForwards(accepted, client);
      }
      old.setSoTimeout(100);
      assertThatThrownBy(() -> old.getInputStream().read())
          .isInstanceOf(SocketTimeoutException.class);
    }
  }

  @Test
  void shouldCountAndDelayARoundTrip() throws IOException {
    Duration delay = Duration.ofMillis(200);
    try (ServerSocket server = listen();
        TcpProxy proxy = TcpProxy.start(server.getLocalPort());
        Socket client = connect(proxy);
        Socket accepted = server.accept()) {
      proxy.delayRequests(delay);
      long start = System.nanoTime();

      assertForwards(client, accepted);
      assertForwards(accepted, client);
      assertForwards(accepted, client);

      assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(delay.toNanos());
      assertThat(proxy.roundTrips()).isOne();
    }
  }

  private static ServerSocket listen() throws IOException {
    ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    server.setSoTimeout(LIMIT_MILLIS);
    return server;
  }

  private static Socket connect(TcpProxy proxy) throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), proxy.port());
  }

  private static void assertForwards(Socket from, Socket to) throws IOException {
    to.setSoTimeout(LIMIT_MILLIS);
    from.getOutputStream().write(7);
    assertThat(to.getInputStream().read()).isEqualTo(7);
  }
}
