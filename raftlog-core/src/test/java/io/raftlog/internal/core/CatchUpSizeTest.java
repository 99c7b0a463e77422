package io.raftlog.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.core.state.CoreConfig;
import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.replica.Configs;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CatchUpSizeTest {
  private final CoreConfig config = Configs.single().core();
  private final FollowerProgress progress =
      new FollowerProgress(new Member(Configs.node(2), new UUID(2, 2)), 1, 0, 0);
  private long now;

  @Test
  void shouldGrowWhileResponsesAreFastAndResetAfterALoss() {
    long slow = config.electionTimeoutNanos() / 2;
    assertThat(
            List.of(
                answerAfter(1),
                answerAfter(slow),
                answerAfter(1),
                answerAfter(1),
                answerAfter(1),
                send()))
        .containsExactly(1, 2, 2, 4, 8, 8);
    assertThat(send()).isEqualTo(1);
  }

  private int send() {
    return progress.beginProbe(progress.nextCatchUpBytes(config, now), now, now)
        / config.maxAppendBytes();
  }

  private int answerAfter(long nanos) {
    int size = send();
    now += nanos;
    progress.matched(progress.nextIndex(), now, Long.MAX_VALUE);
    return size;
  }
}
