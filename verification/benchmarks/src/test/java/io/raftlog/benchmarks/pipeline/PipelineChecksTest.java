package io.raftlog.benchmarks.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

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
    assertThatIllegalStateException()
        .isThrownBy(() -> arrivals.await(1))
        .withMessageContaining("lost");
  }
}
