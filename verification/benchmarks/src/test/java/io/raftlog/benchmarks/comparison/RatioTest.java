package io.raftlog.benchmarks.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RatioTest {
  @ParameterizedTest
  @CsvSource({"6, 1, 6", "9, 2, 8", "18, 5, 14", "100, 40, 61", "2000, 956, 1045"})
  void shouldEndTheIntervalAtTheRanksOfTheSignTest(int rounds, double low, double high) {
    double[] descending = IntStream.range(0, rounds).mapToDouble(i -> rounds - i).toArray();

    assertThat(Ratio.of(Figure.RATE, descending))
        .isEqualTo(new Ratio((rounds + 1) / 2.0, low, high, rounds - 1, rounds));
  }

  @Test
  void shouldFindNoClearDifferenceIfTheIntervalIncludesOne() {
    assertThat(Ratio.of(Figure.RATE, 1, 2, 2, 2, 2, 2).isClear()).isFalse();
    assertThat(Ratio.of(Figure.RATE, 1, .5, .5, .5, .5, .5).isClear()).isFalse();
    assertThat(Ratio.of(Figure.RATE, 1.01, 2, 2, 2, 2, 2).isClear()).isTrue();
    assertThat(Ratio.of(Figure.RATE, .99, .5, .5, .5, .5, .5).isClear()).isTrue();
  }

  @Test
  void shouldFindNoClearDifferenceInFewerThanSixRounds() {
    assertThat(Ratio.of(Figure.RATE, 9, 9, 9, 9, 9).isClear()).isFalse();
  }

  @Test
  void shouldCountHigherRatesAndLowerTimesAsWinsButNotTies() {
    assertThat(Figure.values())
        .extracting(figure -> Ratio.of(figure, 0.5, 1, 2, 3).won())
        .containsExactly(2, 1, 1, 1);
  }
}
