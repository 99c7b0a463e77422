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
 * @param contenders the running contenders
 * @param rounds the number of rounds in each run
 * @param longestWarmUp the limit of each entrant's warm-up in each row
 */
public record Turns(Contenders contenders, int rounds, Duration longestWarmUp) {
  private static final int RUNS = 2;

  /** The contenders, which keep running between their turns. */
  public interface Contenders {
    /** Prepares a row's load for some of its entrants, in place of any earlier load. */
    void open(Row row, List<Entrant> entrants) throws IOException, InterruptedException;

    /** Runs one turn, while the other contenders are idle. */
    Turn take(Row row, Entrant entrant) throws IOException, InterruptedException;
  }

  /** Measures the rows. A row that fails is returned with its failure, and stops no other row. */
  public List<Series> measure(List<Row> rows) throws InterruptedException {
    List<Series> all = new ArrayList<>(rows.stream().map(Series::empty).toList());
    for (int run = 0; run < RUNS; run++) {
      for (int i = 0; i < all.size(); i++) {
        if (all.get(i).failure() == null) {
          all.set(i, addRun(all.get(i)));
        }
      }
    }
    return all;
  }

  private Series addRun(Series series) throws InterruptedException {
    Row row = series.row();
    try {
      if (series.runs().isEmpty()) {
        contenders.open(row, row.entrants());
        for (Entrant entrant : row.entrants()) {
          warmUp(row, entrant);
        }
      }
      if (row.slowsAsItGrows()) {
        // Otherwise the second run would begin with a larger key index than the first.
        contenders.open(row, List.of(Entrant.RAFTLOG));
      }
      return series.with(run(row));
    } catch (IOException e) {
      return series.failed(String.valueOf(e.getMessage()));
    }
  }

  private void warmUp(Row row, Entrant entrant) throws IOException, InterruptedException {
    for (double seconds = 0; seconds < longestWarmUp.toSeconds(); ) {
      Turn turn = contenders.take(row, entrant);
      if (turn.compilerCores() < Turn.WARM_COMPILER_CORES) {
        return;
      }
      seconds += turn.seconds();
    }
  }

  private List<Map<Entrant, Turn>> run(Row row) throws IOException, InterruptedException {
    List<Entrant> order = new ArrayList<>(row.entrants());
    List<Map<Entrant, Turn>> run = new ArrayList<>();
    while (run.size() < rounds) {
      Map<Entrant, Turn> round = new EnumMap<>(Entrant.class);
      for (Entrant entrant : order) {
        round.put(entrant, contenders.take(row, entrant));
      }
      run.add(round);
      Collections.reverse(order); // so that a steady drift favours no entrant
    }
    return run;
  }
}
