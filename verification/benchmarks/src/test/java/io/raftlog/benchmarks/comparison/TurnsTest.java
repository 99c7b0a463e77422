package io.raftlog.benchmarks.comparison;

import static io.raftlog.benchmarks.comparison.Entrant.KAFKA;
import static io.raftlog.benchmarks.comparison.Entrant.RAFTLOG;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Test;

class TurnsTest {
  private final Fake contenders = new Fake();

  @Test
  void shouldAlternateTheEntrantsAndSeparateTheRunsOfARow() throws InterruptedException {
    new Turns(contenders, 2, Duration.ZERO).measure(List.of(Row.LIVE, Row.PIPELINE));

    List<Entrant> run = List.of(RAFTLOG, KAFKA, KAFKA, RAFTLOG);
    assertThat(contenders.entrants)
        .isEqualTo(Collections.nCopies(4, run).stream().flatMap(List::stream).toList());
    assertThat(List.of(0, 4, 8, 12))
        .map(contenders.rows::get)
        .containsExactly(Row.LIVE, Row.PIPELINE, Row.LIVE, Row.PIPELINE);
    // The pipeline is opened for its warm-up, and again for each run.
    assertThat(contenders.opened)
        .containsExactly(Row.LIVE, Row.PIPELINE, Row.PIPELINE, Row.PIPELINE);
  }

  @Test
  void shouldWarmUpEachEntrantUntilItsCompilerIsQuiet() throws InterruptedException {
    contenders.coldTurns = 2;

    Series series =
        new Turns(contenders, 1, Duration.ofMinutes(1)).measure(List.of(Row.LIVE)).get(0);

    assertThat(contenders.entrants).hasSize(8).startsWith(RAFTLOG, RAFTLOG, RAFTLOG, KAFKA);
    assertThat(series.runs()).hasSize(2).allMatch(rounds -> rounds.size() == 1);
    assertThat(series.reasonToOmit(KAFKA, Figure.RATE)).isEmpty();
  }

  @Test
  void shouldEndAWarmUpAtItsLimitAndPublishNothing() throws InterruptedException {
    contenders.coldTurns = 100;

    Series series =
        new Turns(contenders, 1, Duration.ofSeconds(3)).measure(List.of(Row.LIVE)).get(0);

    assertThat(contenders.entrants).hasSize(2 * 3 + 4);
    assertThat(series.reasonToOmit(KAFKA, Figure.RATE)).get().asString().contains("JIT compiler");
  }

  @Test
  void shouldMeasureTheOtherRowsAfterAFailure() throws InterruptedException {
    List<Series> all =
        new Turns(contenders, 1, Duration.ZERO).measure(List.of(Fake.FAILING, Row.LIVE));

    assertThat(all).map(Series::failure).containsExactly("no disk", null);
    assertThat(all.get(1).runs()).hasSize(2);
  }

  @Test
  void shouldHalveTheRateOfAllEntrantsUntilEachLeavesCoresIdle() throws InterruptedException {
    contenders.isBusy = (entrant, perSecond) -> perSecond > (entrant == KAFKA ? 125 : 250);

    Series series = measure(Row.LIVE_PACED);

    assertThat(contenders.rates).containsExactly(500, 500, 250, 250, 125, 125, 125, 125);
    assertThat(contenders.opened).hasSize(1);
    assertThat(series.runs()).hasSize(2);
    assertThat(series.title()).endsWith(" at 125 records/s");
    assertThat(series.reasonToOmit(KAFKA, Figure.P99)).isEmpty();
  }

  @Test
  void shouldRepeatBothRunsIfOnlyTheSecondIsTooBusy() throws InterruptedException {
    contenders.isBusy = (entrant, perSecond) -> perSecond == 500 && contenders.rates.size() > 2;

    assertThat(measure(Row.LIVE_PACED).runs()).hasSize(2);
    assertThat(contenders.rates).containsExactly(500, 500, 500, 500, 250, 250, 250, 250);
  }

  @Test
  void shouldStopAtAnEighthOfTheRateAndPublishNoLatency() throws InterruptedException {
    contenders.isBusy = (entrant, perSecond) -> true;

    Series series = measure(Row.PIPELINE_PACED);

    assertThat(contenders.rates).hasSize(10).endsWith(250, 125, 125, 125, 125);
    assertThat(series.reasonToOmit(KAFKA, Figure.MEDIAN)).isPresent();
  }

  @Test
  void shouldNotRepeatABusyRowThatHasNoFixedRate() throws InterruptedException {
    contenders.isBusy = (entrant, perSecond) -> true;

    measure(Row.LIVE);

    assertThat(contenders.rates).containsExactly(0, 0, 0, 0);
  }

  private Series measure(Row row) throws InterruptedException {
    return new Turns(contenders, 1, Duration.ZERO).measure(List.of(row)).get(0);
  }

  /** Each turn takes one second. */
  private static final class Fake implements Turns.Contenders {
    static final Row FAILING = Row.BULK;

    final List<Row> opened = new ArrayList<>();
    final List<Row> rows = new ArrayList<>();
    final List<Entrant> entrants = new ArrayList<>();
    final List<Integer> rates = new ArrayList<>();
    BiPredicate<Entrant, Integer> isBusy = (entrant, perSecond) -> false;
    int coldTurns;

    @Override
    public void open(Row row, List<Entrant> some) {
      opened.add(row);
    }

    @Override
    public Turn take(Row row, Entrant entrant, int perSecond) throws IOException {
      if (row == FAILING) {
        throw new IOException("no disk");
      }
      rows.add(row);
      entrants.add(entrant);
      rates.add(perSecond);
      double idleShare = isBusy.test(entrant, perSecond) ? 0.1 : 0.3;
      return new Turn(1_000, 1, 2, rows.size() <= coldTurns ? 1 : 0, idleShare, 0, 0);
    }
  }
}
