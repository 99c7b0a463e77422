package io.raftlog.internal.raft.state;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Release be8fe89e compresses a log and packs its commits only if its formation id is marked. */
class FormationMarkGoldenTest {
  @Test
  void shouldMarkANewLogForCompressionAndPackedCommits() {
    HardState state = HardState.EMPTY.withNewFormation(-1, 1);

    assertThat(state.formation()).hasToString("524c7638-7631-32ff-0000-000000000001");
  }
}
