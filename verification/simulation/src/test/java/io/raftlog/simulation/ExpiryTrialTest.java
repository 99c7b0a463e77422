package io.raftlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Producer expiry and eviction depend only on the log's content, so all nodes agree on them. */
@Tag("long")
class ExpiryTrialTest {
  static LongStream seeds() {
    return LongStream.rangeClosed(1, Effort.choose(1, 1, 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldExpireAndEvictTheSameProducersOnAllNodes(long seed) {
    ExpiryTrial trial = new ExpiryTrial(seed);

    trial.run();

    assertThat(trial.virtualMinutes()).isGreaterThanOrEqualTo(60);
    assertThat(trial.expiry().expired()).isGreaterThan(10);
    assertThat(trial.expiry().evicted()).isGreaterThan(10);
    assertThat(trial.counters().of("sporadic.appended")).isGreaterThan(1_000);
    assertThat(trial.counters().of("sporadic.UnknownProducerException")).isGreaterThan(20);
    assertThat(trial.comparedCheckpoints()).isGreaterThan(5);
    System.out.printf(
        "seed %d: %d virtual minutes, %d appended, %d expired, %d evicted, %d told so, %d"
            + " checkpoints compared%n",
        seed,
        trial.virtualMinutes(),
        trial.counters().of("sporadic.appended"),
        trial.expiry().expired(),
        trial.expiry().evicted(),
        trial.counters().of("sporadic.UnknownProducerException"),
        trial.comparedCheckpoints());
  }
}
