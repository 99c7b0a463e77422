package io.raftlog.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.raft.state.CoreConfig;
import io.raftlog.internal.replica.Configs;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CatchUpSizeTest {
  private final CoreConfig config = Configs.single().core();
  private final FollowerProgress progress =
      new FollowerProgress(new Member(Configs.node(2), new UUID(2, 2)), 1, 0, 0);

  @Test
  void shouldStreamAfterTheFirstAnsweredProbe() {
    var unused = progress.beginProbe(config.maxAppendBytes(), 1, 0);
    progress.chooseMode(config, Long.MAX_VALUE, 1);
    assertThat(progress.mode()).isEqualTo(FollowerProgress.Mode.PROBE);
    progress.matched(1, 1, Long.MAX_VALUE);
    progress.chooseMode(config, Long.MAX_VALUE, 2);
    assertThat(progress.mode()).isEqualTo(FollowerProgress.Mode.STREAM);
  }

  @Test
  void shouldOutpaceTheAppendsWithinHalfTheWindow() {
    int normal = config.maxAppendBytes();
    assertThat(progress.streamBytes(config, 0)).isEqualTo(normal);
    assertThat(progress.streamBytes(config, normal)).isEqualTo(2 * normal);
    assertThat(progress.streamBytes(config, 1L << 40)).isEqualTo(config.maxInflightBytes() / 2);
  }

  @Test
  void shouldLimitAReadToTheRestOfTheWindow() {
    int rest = config.maxAppendBytes() + 1;
    progress.sent(1, (int) config.maxInflightBytes() - rest, 0);

    assertThat(progress.streamBytes(config, 1L << 40)).isEqualTo(rest);
  }
}
