package io.raftlog;

import static io.raftlog.TestCluster.LOG;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.remote.proto.Request;
import io.raftlog.internal.remote.wire.Messages;
import io.raftlog.spi.ClientChannel;
import io.raftlog.spi.ClientDialer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests where a new subscription begins if the log is trimmed while its claim is on the way. */
@Tag("slow")
class ClaimDuringTrimTest {
  private final ServedCluster cluster = new ServedCluster(TestCluster.calm().build());
  private final RaftLog log = cluster.node("n1").log(LOG);

  @AfterEach
  void close() {
    cluster.close();
  }

  /**
   * Regression: a replay's new bookmark moved past the trimmed dead letters, and hid their loss.
   */
  @ParameterizedTest
  @CsvSource({"billing, 3", "replay/orders/billing, 0"})
  void shouldSkipTheTrimmedRecordsExceptForABookmark(String name, long position) {
    IntStream.range(0, 5).forEach(i -> get(log.append("shop", i, new byte[1])));
    RaftLogClient client =
        cluster.client("c1", ServedCluster.TOKEN, new TrimmingDialer(cluster.network.dial("n1")));

    assertThat(get(client.log(LOG).subscription(name)).position()).isEqualTo(position);
  }

  /** Trims the log before it passes on a change to a subscription. */
  private final class TrimmingDialer implements ClientDialer {
    private final ClientDialer dialer;

    TrimmingDialer(ClientDialer dialer) {
      this.dialer = dialer;
    }

    @Override
    public void start(NodeId id) {
      dialer.start(id);
    }

    @Override
    public ClientChannel dial(ClientChannel.Receiver receiver) {
      ClientChannel channel = dialer.dial(receiver);
      return new ClientChannel() {
        @Override
        public void send(byte[] frame) {
          if (Messages.parse(frame, Request.parser()).hasControl()) {
            get(log.trimBefore(3));
          }
          channel.send(frame);
        }

        @Override
        public void limitFrames(int maxBytes) {
          channel.limitFrames(maxBytes);
        }

        @Override
        public String remote() {
          return channel.remote();
        }

        @Override
        public void close() {
          channel.close();
        }
      };
    }

    @Override
    public void close() {
      dialer.close();
    }
  }
}
