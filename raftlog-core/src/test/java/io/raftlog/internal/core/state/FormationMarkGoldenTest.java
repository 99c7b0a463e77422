package io.raftlog.internal.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A formation id records which formats its log uses by default. */
class FormationMarkGoldenTest {
  @Test
  void shouldMarkANewLogForCompressionAndPackedCommits() {
    HardState state = HardState.EMPTY.withNewFormation(-1, 1);

    assertThat(state.formation()).hasToString("524c7638-7631-32ff-0000-000000000001");
    assertThat(state.mayPackCommits()).isTrue();
  }

  @Test
  void shouldNotPackTheCommitsOfAnEarlierLog() {
    HardState state = HardState.EMPTY.bootstrappedAs(new UUID(0x524c7638_12345678L, 1));

    assertThat(state.mayCompress()).isTrue();
    assertThat(state.mayPackCommits()).isFalse();
  }
}
