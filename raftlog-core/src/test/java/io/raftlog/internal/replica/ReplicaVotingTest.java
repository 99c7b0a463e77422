package io.raftlog.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.replica.VirtualNodes.Loop;
import org.junit.jupiter.api.Test;

/** What the status says of a node whose storage was emptied. */
class ReplicaVotingTest {
  /**
   * Regression: a re-admitted node was shown as voting when the change began. Until its end a
   * majority of the old voters is needed too, and of those there were two of three, the leader
   * among them.
   */
  @Test
  void shouldReportVotingOnlyOnceTheClusterCanSurviveLosingTheLeader() {
    // given
    VirtualNodes nodes = VirtualNodes.elected(3);
    Loop leader = nodes.leader();
    int emptied = nodes.loops().indexOf(leader) == 0 ? 2 : 1;
    nodes.kill(nodes.loops().get(emptied - 1));
    nodes.run(2 * Configs.ELECTION_NANOS);
    Loop fresh = nodes.startEmpty(emptied);
    assertThat(fresh.status().voting()).isFalse();
    // when
    long end = nodes.now() + 100 * Configs.ELECTION_NANOS;
    while (!fresh.status().voting()) {
      assertThat(nodes.now()).as("re-admitted in time").isLessThan(end);
      nodes.step(end);
    }
    nodes.kill(leader);
    nodes.run(50 * Configs.ELECTION_NANOS);
    // then
    assertThat(fresh.status().isReady()).isTrue();
    assertThat(nodes.leader().status().isReady()).isTrue();
  }
}
