package io.raftlog.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.replica.VirtualNodes.Loop;
import org.junit.jupiter.api.Test;

/** Tests when the status of a node with a wiped disk reports that it votes again. */
class ReplicaVotingTest {
  /**
   * Regression: a readmitted node was shown as voting as soon as the joint membership began. That
   * membership still needs both remaining old voters, so the cluster could not yet lose its leader.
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
