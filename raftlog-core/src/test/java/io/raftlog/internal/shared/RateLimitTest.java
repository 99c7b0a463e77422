package io.raftlog.internal.shared;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RateLimitTest {
  @ParameterizedTest
  @ValueSource(longs = {0, -5, Long.MAX_VALUE - 5})
  void shouldBeDueImmediatelyAndThenOncePerInterval(long start) {
    RateLimit limit = new RateLimit(10);

    assertThat(limit.isDue(start)).isTrue();
    assertThat(limit.isDue(start + 9)).isFalse();
    assertThat(limit.isDue(start + 10)).isTrue();
    assertThat(limit.isDue(start + 10)).isFalse();
  }

  @Test
  void shouldWaitOneIntervalAfterEachStart() {
    RateLimit limit = new RateLimit(10, 100);
    assertThat(limit.isDue(109)).isFalse();

    limit.restart(109);

    assertThat(limit.isDue(118)).isFalse();
    assertThat(limit.isDue(119)).isTrue();
  }
}
