package io.raftlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No record is appended twice, even if its producer id expires or is evicted. */
@Tag("long")
class ForgettingTrialTest {
  private static final int SEEDS = Effort.choose(4, 4, 40);
  private static final long SECONDS = 60;

  @Test
  void shouldAppendAtMostOnceWhileProducersAreEvicted() {
    long appended = 0;
    long begunAgain = 0;
    long evicted = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      SimulationResult result = new ForgettingTrial(seed, SECONDS, null).run();
      assertThat(result.violation()).as(result.report()).isNull();
      appended += result.counts().getOrDefault("restless.appended", 0L);
      begunAgain += result.counts().getOrDefault("restless.begun.again", 0L);
      evicted += result.counts().getOrDefault("producer.evicted", 0L);
    }
    assertThat(appended).isGreaterThan(100L * SEEDS);
    assertThat(begunAgain).isGreaterThan(10L * SEEDS);
    assertThat(evicted).isPositive();
  }
}
