package io.raftlog;

import static io.raftlog.TestCluster.SOON;
import static org.awaitility.Awaitility.await;

import io.raftlog.memory.MemoryNetwork;
import io.raftlog.spi.ClientChannel;
import io.raftlog.spi.ClientDialer;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * Keeps a client on one member until the test allows a failover. On a busy host, a client may
 * rightly leave its first member during the setup of a test. Thread-safe.
 */
final class PinnedDialer implements ClientDialer {
  private final ClientDialer pinned;
  private final ClientDialer all;
  private volatile boolean isPinned = true;

  /** Dials only {@code first}. Once released, it dials {@code others} and {@code first} in turn. */
  PinnedDialer(MemoryNetwork network, String first, String... others) {
    pinned = network.dial(first);
    all = network.dial(Stream.concat(Stream.of(others), Stream.of(first)).toArray(String[]::new));
  }

  /** Waits until the client is connected to the first member, and then lets it reach all. */
  void allowFailover(RaftLogClient client) {
    await().atMost(SOON).pollDelay(Duration.ZERO).until(() -> client.member().isPresent());
    isPinned = false;
  }

  @Override
  public void start(NodeId client) {
    pinned.start(client);
    all.start(client);
  }

  @Override
  public ClientChannel dial(ClientChannel.Receiver receiver) {
    return (isPinned ? pinned : all).dial(receiver);
  }

  @Override
  public void close() {
    pinned.close();
    all.close();
  }
}
