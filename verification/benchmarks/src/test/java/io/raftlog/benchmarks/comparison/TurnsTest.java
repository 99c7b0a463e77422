package io.raftlog.benchmarks.comparison;

import static io.raftlog.benchmarks.comparison.Entrant.KAFKA;
import static io.raftlog.benchmarks.comparison.Entrant.RAFTLOG;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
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
    assertThat(series.ratioDoubt(KAFKA, Figure.RATE)).isEmpty();
  }

  @Test
  void shouldEndAWarmUpAtItsLimitAndPublishNothing() throws InterruptedException {
    contenders.coldTurns = 100;

    Series series =
        new Turns(contenders, 1, Duration.ofSeconds(3)).measure(List.of(Row.LIVE)).get(0);

    assertThat(contenders.entrants).hasSize(2 * 3 + 4);
    assertThat(series.doubt(RAFTLOG, Figure.RATE)).get().asString().contains("JIT compiler");
  }

  @Test
  void shouldMeasureTheOtherRowsAfterAFailure() throws InterruptedException {
    List<Series> all =
        new Turns(contenders, 1, Duration.ZERO).measure(List.of(Fake.FAILING, Row.LIVE));

    assertThat(all).map(Series::failure).containsExactly("no disk", null);
    assertThat(all.get(1).runs()).hasSize(2);
  }

  /** Each turn takes one second. */
  private static final class Fake implements Turns.Contenders {
    static final Row FAILING = Row.BULK;

    final List<Row> opened = new ArrayList<>();
    final List<Row> rows = new ArrayList<>();
    final List<Entrant> entrants = new ArrayList<>();
    int coldTurns;

    @Override
    public void open(Row row, List<Entrant> some) {
      opened.add(row);
    }

    @Override
    public Turn take(Row row, Entrant entrant) throws IOException {
      if (row == FAILING) {
        throw new IOException("no disk");
      }
      rows.add(row);
      entrants.add(entrant);
      return new Turn(1_000, 1, 2, rows.size() <= coldTurns ? 1 : 0, 0, 0, 0);
    }
  }
}
