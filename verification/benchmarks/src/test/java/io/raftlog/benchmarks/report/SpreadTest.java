package io.raftlog.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SpreadTest {
  @Test
  void shouldComputeMedianMinimumAndMaximum() {
    assertThat(Spread.of(List.of(3.0, 1.0, 2.0))).contains(new Spread(2, 1, 3));
    assertThat(Spread.of(List.of(4.0, 1.0, 2.0, 3.0))).contains(new Spread(2.5, 1, 4));
    assertThat(Spread.of(List.of())).isEmpty();
  }

  @Test
  void shouldFormatTheMedianWithItsRange() {
    assertThat(new Spread(20_000, 1, 300).text(Figures::number)).isEqualTo("20,000 (1.0–300)");
    assertThat(new Spread(2, 2, 2).text(Figures::number)).isEqualTo("2.0");
  }

  @Test
  void shouldHaveTwoSignificantDigits() {
    assertThat(new Spread(9.96, 0.504, 74_784).text(Figures::number)).isEqualTo("10 (0.50–75,000)");
  }
}
