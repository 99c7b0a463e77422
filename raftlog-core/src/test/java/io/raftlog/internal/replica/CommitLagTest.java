package io.raftlog.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CommitLagTest {
  private static final long TIME_LIMIT = 100;
  private final CommitLag lag = new CommitLag(TIME_LIMIT);

  @Test
  void shouldNotHaveCaughtUpWithoutALeader() {
    assertThat(lag.measure(false, 0, 5, 0)).isFalse();
    assertThat(lag.measure(true, 5, 5, 1)).isTrue();
    assertThat(lag.measure(false, 0, 5, 2)).isFalse();
  }

  @Test
  void shouldNotHaveCaughtUpWhenItComesBackFarBehind() {
    assertThat(lag.measure(false, 0, 5, 0)).isFalse();
    assertThat(lag.measure(true, 1000, 5, 1)).isFalse();
    // when: the node slowly reaches the first commit index, which has advanced meanwhile
    assertThat(lag.measure(true, 2000, 1000, 10 * TIME_LIMIT)).isFalse();
    // then: it is caught up once it reaches the next commit index within the time limit
    assertThat(lag.measure(true, 2100, 1999, 11 * TIME_LIMIT - 2)).isFalse();
    assertThat(lag.measure(true, 2100, 2000, 11 * TIME_LIMIT - 1)).isTrue();
  }

  @Test
  void shouldKeepUpUnderLoadDespiteASmallConstantLag() {
    assertThat(lag.measure(true, 10, 10, 0)).isTrue();
    for (long i = 1; i < 100; i++) {
      assertThat(lag.measure(true, 10 + 10 * i, 10 * i, i * TIME_LIMIT / 2)).isTrue();
    }
  }

  @Test
  void shouldFallBehindWhenNoEntriesArriveWithinTheTimeLimit() {
    assertThat(lag.measure(true, 10, 10, 0)).isTrue();
    assertThat(lag.measure(true, 20, 10, TIME_LIMIT - 1)).isTrue();
    assertThat(lag.measure(true, 20, 10, 2 * TIME_LIMIT - 2)).isTrue();
    assertThat(lag.measure(true, 20, 10, 2 * TIME_LIMIT - 1)).isFalse();
  }

  @Test
  void shouldNotFallBehindWhileTheProcessIsPaused() {
    assertThat(lag.measure(true, 10, 10, 0)).isTrue();
    assertThat(lag.measure(true, 10, 10, 10 * TIME_LIMIT)).isTrue();
  }
}
