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
 * @param runs the rounds of each run; a round has one turn of each entrant
 * @param failure what went wrong; null if nothing did
 */
public record Series(Row row, List<List<Map<Entrant, Turn>>> runs, @Nullable String failure) {
  /** Two ratios agree if the larger is at most this multiple of the smaller. */
  private static final double AGREEMENT = 1.1;

  /** With fewer idle cores, a latency mostly measures the wait for a core. */
  private static final double MIN_IDLE_SHARE = 0.25;

  static Series empty(Row row) {
    return new Series(row, List.of(), null);
  }

  Series with(List<Map<Entrant, Turn>> run) {
    return new Series(row, Stream.concat(runs.stream(), Stream.of(run)).toList(), failure);
  }

  Series failed(String cause) {
    return new Series(row, runs, cause);
  }

  /** Returns the median of an entrant's turns in all runs. */
  public double median(Entrant entrant, Figure figure) {
    return medianOfTurns(entrant, figure::of);
  }

  /** Returns why an entrant's figure must not be published; empty if it may be. */
  public Optional<String> doubt(Entrant entrant, Figure figure) {
    double records = medianOfTurns(entrant, Turn::records);
    if (row.isDrain() && records < Row.MIN_DRAINED_RECORDS) {
      return reason("a drain had only %,.0f records", records);
    }
    double compiler = medianOfTurns(entrant, Turn::compilerCores);
    if (compiler >= Turn.WARM_COMPILER_CORES) {
      return reason("the JIT compiler still used %.2f cores for %s", compiler, entrant.title());
    }
    double idle = medianOfTurns(entrant, Turn::idleShare);
    if (figure.isLatency() && idle < MIN_IDLE_SHARE) {
      return reason("only %.0f%% of the cores were idle for %s", 100 * idle, entrant.title());
    }
    return Optional.empty();
  }

  private static Optional<String> reason(String format, Object... values) {
    return Optional.of(String.format(Locale.ROOT, format, values));
  }

  /** Returns raftlog's figure divided by a rival's in the same round: the median of all rounds. */
  public double ratio(Entrant rival, Figure figure) {
    return ratioIn(runs.stream().flatMap(List::stream), rival, figure);
  }

  /** Returns why a ratio must not be published; empty if it may be. */
  public Optional<String> ratioDoubt(Entrant rival, Figure figure) {
    var ratios = ratiosOfRuns(rival, figure).summaryStatistics();
    double spread = ratios.getMax() / ratios.getMin();
    return doubtOfEither(rival, figure)
        .or(
            () ->
                spread <= AGREEMENT
                    ? Optional.empty()
                    : reason("the two runs differ by %.0f%%", Math.ceil(100 * (spread - 1))));
  }

  /** Whether a rival is over 10% better in both runs, even if they disagree on the ratio. */
  public boolean isLedBy(Entrant rival, Figure figure) {
    return doubtOfEither(rival, figure).isEmpty()
        && ratiosOfRuns(rival, figure)
            .allMatch(ratio -> (figure == Figure.RATE ? 1 / ratio : ratio) > AGREEMENT);
  }

  /** Returns the median ratio of each run. */
  public DoubleStream ratiosOfRuns(Entrant rival, Figure figure) {
    return runs.stream().mapToDouble(run -> ratioIn(run.stream(), rival, figure));
  }

  private Optional<String> doubtOfEither(Entrant rival, Figure figure) {
    return doubt(Entrant.RAFTLOG, figure).or(() -> doubt(rival, figure));
  }

  private static double ratioIn(Stream<Map<Entrant, Turn>> rounds, Entrant rival, Figure figure) {
    return medianOf(
        rounds.mapToDouble(
            round -> figure.of(turn(round, Entrant.RAFTLOG)) / figure.of(turn(round, rival))));
  }

  private double medianOfTurns(Entrant entrant, ToDoubleFunction<Turn> value) {
    return medianOf(
        runs.stream().flatMap(List::stream).map(round -> turn(round, entrant)).mapToDouble(value));
  }

  private static Turn turn(Map<Entrant, Turn> round, Entrant entrant) {
    return Objects.requireNonNull(round.get(entrant));
  }

  private static double medianOf(DoubleStream values) {
    double[] sorted = values.sorted().toArray();
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }
}
