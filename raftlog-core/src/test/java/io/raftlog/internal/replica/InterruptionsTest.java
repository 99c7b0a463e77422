package io.raftlog.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InterruptionsTest {
  @ParameterizedTest
  @CsvSource({
    "2700, 300, 2, false",
    "500, 1500, 20, false",
    "1000, 500, 3, true",
    "3900, 4000, 100, true",
    "200, 100, 1000, true"
  })
  void shouldAddUpInterruptionsInQuickSuccession(
      long interrupted, long working, int count, boolean isCovered) {
    Interruptions interruptions = new Interruptions(1_000, 0);
    long now = 60_000;
    interruptions.end(now);

    for (int i = 0; i < count; i++) {
      interruptions.begin(now + working);
      now += working + interrupted;
      interruptions.end(now);
    }

    assertThat(interruptions.isWithinPeriod(0, now)).isEqualTo(isCovered);
  }
}
