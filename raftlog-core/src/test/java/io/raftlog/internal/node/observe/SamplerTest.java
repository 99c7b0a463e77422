package io.raftlog.internal.node.observe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SamplerTest {
  private final Sampler sampler = new Sampler();

  @Test
  void shouldTimeFewAppendsOfABusyLog() {
    assertThat(period(1_000_000)).isLessThan(15_000);
    assertThat(period(Sampler.MAX_STRIDE * 2000)).isBetween(1600L, 2400L);
  }

  @Test
  void shouldTimeAllAppendsAgainAfterABurst() {
    assertThat(period(100_000)).isLessThan(10_000);
    assertThat(period(0)).isZero();

    assertThat(period(Sampler.TARGET)).isEqualTo(Sampler.TARGET);
  }

  private long period(int appends) {
    long timed = IntStream.range(0, appends).filter(i -> sampler.shouldTime()).count();
    sampler.nextPeriod();
    return timed;
  }
}
