package io.raftlog.internal.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackoffTest {
  @ParameterizedTest
  @CsvSource({
    "-1, 50",
    "0, 50",
    "1, 100",
    "2, 200",
    "3, 300",
    "58, 300",
    "64, 300",
    "9223372036854775807, 300"
  })
  void shouldDoubleUpToTheMaximumWithoutOverflow(long earlierRetries, long delay) {
    assertThat(new Backoff(50, 300).delayNanos(earlierRetries)).isEqualTo(delay);
  }
}
