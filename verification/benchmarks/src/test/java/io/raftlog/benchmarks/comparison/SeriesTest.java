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
    Series series = new Series(Row.LIVE, List.of(run, run), null);

    // The ratio of the medians would be 200 / 300.
    assertThat(series.ratio(KAFKA, Figure.RATE)).isEqualTo(2);
    assertThat(series.median(RAFTLOG, Figure.RATE)).isEqualTo(200);
  }

  @Test
  void shouldPublishARatioOnlyIfTheRunsAgreeWithinTenPercent() {
    assertThat(series(Row.LIVE, rate(100), rate(109), rate(50)).ratioDoubt(KAFKA, Figure.RATE))
        .isEmpty();
    assertThat(series(Row.LIVE, rate(110.5), rate(100), rate(50)).ratioDoubt(KAFKA, Figure.RATE))
        .contains("the two runs differ by 11%");
  }

  @Test
  void shouldPublishALatencyOnlyIfAQuarterOfTheCoresWasIdle() {
    Series series = series(Row.LIVE_PACED, latency(9, 0.25), latency(9, 0.25), latency(1, 0.24));

    assertThat(series.doubt(RAFTLOG, Figure.P99)).isEmpty();
    assertThat(series.doubt(KAFKA, Figure.P99))
        .contains("only 24% of the cores were idle for Kafka");
    assertThat(series.ratioDoubt(KAFKA, Figure.P99)).isPresent();
    assertThat(series.isLedBy(KAFKA, Figure.P99)).isFalse();
    assertThat(series.ratioDoubt(KAFKA, Figure.CPU)).isEmpty();
  }

  @Test
  void shouldNotPublishAShortDrain() {
    Turn turn = new Turn(599_999, 1, 1, 0, 0, 0, 0);

    assertThat(series(Row.BACKLOG_8, turn, turn, turn).ratioDoubt(KAFKA, Figure.RATE))
        .contains("a drain had only 599,999 records");
  }

  @Test
  void shouldCountALeadOnlyIfBothRunsShowIt() {
    assertThat(series(Row.LIVE, rate(20), rate(80), rate(100)).isLedBy(KAFKA, Figure.RATE))
        .isTrue();
    assertThat(series(Row.LIVE, rate(20), rate(95), rate(100)).isLedBy(KAFKA, Figure.RATE))
        .isFalse();
    Series slower = series(Row.LIVE_PACED, latency(2, 1), latency(3, 1), latency(1, 1));
    assertThat(slower.isLedBy(KAFKA, Figure.P99)).isTrue();
  }

  @Test
  void shouldExcludeTheCompilerFromTheCpuTime() {
    assertThat(Figure.CPU.of(new Turn(1_000, 1, 3, 1, 0, 0, 0))).isEqualTo(2_000);
  }
}
