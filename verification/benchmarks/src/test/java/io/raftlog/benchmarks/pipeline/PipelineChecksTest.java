package io.raftlog.benchmarks.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PipelineChecksTest {
  @Test
  void shouldIgnoreRedeliveriesAndReportSkippedRecords() {
    Arrivals arrivals = new Arrivals();
    IntStream.of(1, 0, 0, Arrivals.KEYS).forEach(arrivals::add);
    assertThat(arrivals).returns(3L, Arrivals::count).returns(0L, Arrivals::skipped);

    arrivals.add(1 + 2 * Arrivals.KEYS);

    assertThat(arrivals.skipped()).isOne();
  }

  @Test
  void shouldNotEndAWarmUpOnAPlateau() throws InterruptedException {
    Duration duration = Duration.ofMillis(200);
    long startNanos = System.nanoTime();

    WarmUp.run(
        duration,
        () -> {
          Thread.sleep(10);
          return 100;
        });

    assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(duration);
  }

  @Test
  void shouldReportASteadyRateWhenTheLastThreeRatesAgree() {
    assertThat(WarmUp.isSteady(List.of(100.0, 100.0))).isFalse();
    assertThat(WarmUp.isSteady(List.of(100.0, 107.0, 114.0))).isFalse();
    assertThat(WarmUp.isSteady(List.of(10.0, 100.0, 107.0, 103.0))).isTrue();
  }
}
