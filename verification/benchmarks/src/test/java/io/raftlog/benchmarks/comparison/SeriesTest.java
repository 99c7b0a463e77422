package io.raftlog.benchmarks.comparison;

import static io.raftlog.benchmarks.comparison.Entrant.KAFKA;
import static io.raftlog.benchmarks.comparison.Entrant.RAFTLOG;
import static io.raftlog.benchmarks.comparison.Samples.latency;
import static io.raftlog.benchmarks.comparison.Samples.rate;
import static io.raftlog.benchmarks.comparison.Samples.round;
import static io.raftlog.benchmarks.comparison.Samples.series;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SeriesTest {
  @Test
  void shouldTakeTheMedianOfTheRatiosWithinARound() {
    var run =
        List.of(
            round(rate(100), rate(50)), round(rate(200), rate(400)), round(rate(600), rate(300)));
    Series series = new Series(Row.LIVE, 0, List.of(run, run), null);

    // The ratio of the medians would be 200 / 300.
    assertThat(series.ratio(KAFKA, Figure.RATE).median()).isEqualTo(2);
    assertThat(series.median(RAFTLOG, Figure.RATE)).isEqualTo(200);
  }

  @Test
  void shouldPublishALatencyOnlyIfAQuarterOfTheCoresWasIdle() {
    Series series = series(Row.LIVE_PACED, latency(9, 0.25), latency(9, 0.25), latency(1, 0.24));

    assertThat(series.isTooBusy(RAFTLOG)).isFalse();
    assertThat(series.reasonToOmit(KAFKA, Figure.P99).orElseThrow())
        .startsWith("Kafka without fsync left only 24% of the cores idle");
    assertThat(series.reasonToOmit(KAFKA, Figure.CPU)).isEmpty();
  }

  @Test
  void shouldNotPublishAShortDrain() {
    Turn turn = new Turn(599_999, 1, 1, 0, 0, 0, 0);

    assertThat(series(Row.BACKLOG_8, turn, turn, turn).reasonToOmit(KAFKA, Figure.RATE))
        .contains("a drain had only 599,999 records");
  }

  @Test
  void shouldExcludeTheCompilerFromTheCpuTime() {
    assertThat(Figure.CPU.of(new Turn(1_000, 1, 3, 1, 0, 0, 0))).isEqualTo(2_000);
  }
}
