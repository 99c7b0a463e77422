package io.raftlog.benchmarks.comparison;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Lets the entrants of each row take turns, so that a change in the machine's speed affects all of
 * them alike. A round has one turn of each entrant, and a run has several rounds. All rows finish
 * their first run before the second run begins, which separates a row's runs in time.
 *
 * <p>If a row with a fixed rate leaves too few cores idle, its runs are discarded, and all of its
 * entrants start again at half the rate.
 *
 * @param contenders the running contenders
 * @param rounds the number of rounds in each run
 * @param longestWarmUp the limit of each entrant's warm-up in each row
 */
public record Turns(Contenders contenders, int rounds, Duration longestWarmUp) {
  private static final int RUNS = 2;

  /** Each halving doubles the duration of a turn, whose number of records stays the same. */
  private static final int MAX_HALVINGS = 3;

  /** The contenders, which keep running between their turns. */
  public interface Contenders {
    /** Prepares a row's load for some of its entrants, in place of any earlier load. */
    void open(Row row, List<Entrant> entrants) throws IOException, InterruptedException;

    /**
     * Runs one turn, while the other contenders are idle.
     *
     * @param perSecond the fixed rate, in records per second; 0 for full speed
     */
    Turn take(Row row, Entrant entrant, int perSecond) throws IOException, InterruptedException;
  }

  /** Measures the rows. A row that fails is returned with its failure, and stops no other row. */
  public List<Series> measure(List<Row> rows) throws InterruptedException {
    List<Series> all = new ArrayList<>(rows.stream().map(Series::empty).toList());
    for (int runs = 1; runs <= RUNS; runs++) {
      for (int i = 0; i < all.size(); i++) {
        all.set(i, extend(all.get(i), runs));
      }
    }
    return all;
  }

  /** Measures until the series has that many runs at one rate, or has failed. */
  private Series extend(Series start, int runs) throws InterruptedException {
    Series series = start;
    while (series.failure() == null && series.runs().size() < runs) {
      series = addRun(series);
      if (needsLowerRate(series)) {
        series = series.atHalfRate();
      }
    }
    return series;
  }

  private static boolean needsLowerRate(Series series) {
    return series.failure() == null
        && series.perSecond() > 0
        && series.halvings() < MAX_HALVINGS
        && series.row().entrants().stream().anyMatch(series::isTooBusy);
  }

  private Series addRun(Series series) throws InterruptedException {
    Row row = series.row();
    try {
      if (series.runs().isEmpty() && series.halvings() == 0) {
        contenders.open(row, row.entrants());
        for (Entrant entrant : row.entrants()) {
          warmUp(row, entrant);
        }
      }
      if (row.slowsAsItGrows()) {
        // Otherwise the second run would begin with a larger key index than the first.
        contenders.open(row, List.of(Entrant.RAFTLOG));
      }
      return series.with(run(row, series.perSecond()));
    } catch (IOException e) {
      return series.failed(String.valueOf(e.getMessage()));
    }
  }

  private void warmUp(Row row, Entrant entrant) throws IOException, InterruptedException {
    for (double seconds = 0; seconds < longestWarmUp.toSeconds(); ) {
      Turn turn = contenders.take(row, entrant, row.perSecond());
      if (turn.compilerCores() < Turn.WARM_COMPILER_CORES) {
        return;
      }
      seconds += turn.seconds();
    }
  }

  private List<Map<Entrant, Turn>> run(Row row, int perSecond)
      throws IOException, InterruptedException {
    List<Entrant> order = new ArrayList<>(row.entrants());
    List<Map<Entrant, Turn>> run = new ArrayList<>();
    while (run.size() < rounds) {
      Map<Entrant, Turn> round = new EnumMap<>(Entrant.class);
      for (Entrant entrant : order) {
        round.put(entrant, contenders.take(row, entrant, perSecond));
      }
      run.add(round);
      Collections.reverse(order); // so that a steady drift favours no entrant
    }
    return run;
  }
}
