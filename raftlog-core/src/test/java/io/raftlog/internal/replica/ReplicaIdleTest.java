package io.raftlog.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.LogStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how often the event loops of idle replicas wake up. */
class ReplicaIdleTest {
  private static final long BEATS = 100;

  @Test
  void shouldWakeOncePerHeartbeatInterval() {
    VirtualNodes nodes = VirtualNodes.elected(3);
    List<LogStatus> before = nodes.loops().stream().map(loop -> loop.status()).toList();
    nodes.loops().forEach(loop -> loop.rounds = 0);

    nodes.run(BEATS * Configs.HEARTBEAT_NANOS);

    assertThat(nodes.loops()).allSatisfy(loop -> assertThat(loop.rounds).isBetween(99, 101));
    assertThat(nodes.loops().stream().map(loop -> loop.status()).toList()).isEqualTo(before);
  }

  @Test
  void shouldSleepForElectionTimeoutsWithoutPeers() {
    VirtualNodes nodes = VirtualNodes.elected(1);
    nodes.loops().get(0).rounds = 0;

    nodes.run(20 * Configs.ELECTION_NANOS);

    assertThat(nodes.loops().get(0).rounds).isBetween(1, 21);
  }
}
