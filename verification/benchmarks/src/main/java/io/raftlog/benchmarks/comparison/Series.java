package io.raftlog.benchmarks.comparison;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The measured turns of one row, and the rules that decide which of its figures are published.
 * Figures exist only if the row has not failed.
 *
 * @param row the load
 * @param halvings how often the row's fixed rate was halved before these runs
 * @param runs the rounds of each run; a round has one turn of each entrant
 * @param failure what went wrong; null if nothing did
 */
public record Series(
    Row row, int halvings, List<List<Map<Entrant, Turn>>> runs, @Nullable String failure) {
  /** With fewer idle cores, a latency mostly measures the wait for a core. */
  private static final double MIN_IDLE_SHARE = 0.25;

  static Series empty(Row row) {
    return new Series(row, 0, List.of(), null);
  }

  Series with(List<Map<Entrant, Turn>> run) {
    return new Series(
        row, halvings, Stream.concat(runs.stream(), Stream.of(run)).toList(), failure);
  }

  Series failed(String cause) {
    return new Series(row, halvings, runs, cause);
  }

  /** Returns a series without runs, at half of this series' fixed rate. */
  Series atHalfRate() {
    return new Series(row, halvings + 1, List.of(), null);
  }

  /** The fixed rate at which the producer sends, in records per second; 0 for full speed. */
  int perSecond() {
    return row.perSecond() >> halvings;
  }

  /** The description of the load in the report. */
  public String title() {
    return perSecond() == 0
        ? row.title()
        : String.format(Locale.ROOT, "%s at %,d records/s", row.title(), perSecond());
  }

  /** Returns the median of an entrant's turns in all runs. */
  public double median(Entrant entrant, Figure figure) {
    return medianOfTurns(entrant, figure::of);
  }

  /** Returns raftlog's figure divided by a rival's figure, round by round. */
  public Ratio ratio(Entrant rival, Figure figure) {
    return Ratio.of(
        figure,
        rounds()
            .mapToDouble(
                round -> figure.of(turn(round, Entrant.RAFTLOG)) / figure.of(turn(round, rival)))
            .toArray());
  }

  /** Returns why a comparison with a rival must not be published; empty if it may be. */
  public Optional<String> reasonToOmit(Entrant rival, Figure figure) {
    if (failure != null) {
      return reason("the load failed: %s", failure);
    }
    return doubt(Entrant.RAFTLOG, figure).or(() -> doubt(rival, figure));
  }

  /** Whether an entrant left too few cores idle for its latency to be published. */
  boolean isTooBusy(Entrant entrant) {
    return medianOfTurns(entrant, Turn::idleShare) < MIN_IDLE_SHARE;
  }

  private Optional<String> doubt(Entrant entrant, Figure figure) {
    double records = medianOfTurns(entrant, Turn::records);
    if (row.isDrain() && records < Row.MIN_DRAINED_RECORDS) {
      return reason("a drain had only %,.0f records", records);
    }
    double compiler = medianOfTurns(entrant, Turn::compilerCores);
    if (compiler >= Turn.WARM_COMPILER_CORES) {
      return reason("the JIT compiler still used %.2f cores for %s", compiler, entrant.title());
    }
    if (figure.isLatency() && isTooBusy(entrant)) {
      double idle = medianOfTurns(entrant, Turn::idleShare);
      return reason(
          "%s left only %.0f%% of the cores idle", entrant.title(), Math.floor(100 * idle));
    }
    return Optional.empty();
  }

  private static Optional<String> reason(String format, Object... values) {
    return Optional.of(String.format(Locale.ROOT, format, values));
  }

  private double medianOfTurns(Entrant entrant, ToDoubleFunction<Turn> value) {
    return medianOf(rounds().map(round -> turn(round, entrant)).mapToDouble(value));
  }

  private Stream<Map<Entrant, Turn>> rounds() {
    return runs.stream().flatMap(List::stream);
  }

  private static Turn turn(Map<Entrant, Turn> round, Entrant entrant) {
    return Objects.requireNonNull(round.get(entrant));
  }

  static double medianOf(DoubleStream values) {
    double[] sorted = values.sorted().toArray();
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }
}
