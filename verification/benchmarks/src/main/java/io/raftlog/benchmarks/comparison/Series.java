package io.raftlog.benchmarks.comparison;

import io.raftlog.benchmarks.contender.Contender.Description;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * All periods of one contender under one load. The last three periods are the measurement, and the
 * earlier periods are its warm-up.
 *
 * @param row the load
 * @param contender the contender's label
 * @param description the contender's version and settings; null if the report does not list them
 * @param periods the periods in the order in which they ran
 * @param failure what went wrong; null if nothing did
 */
public record Series(
    Row row,
    String contender,
    @Nullable Description description,
    List<Period> periods,
    @Nullable String failure) {
  static final int MEASURED_PERIODS = 3;

  private static final double MINUTE_SECONDS = 60;

  /** Makes the list unmodifiable. */
  public Series {
    periods = List.copyOf(periods);
  }

  /** Returns a copy that the report refuses because of a failure. */
  public Series failed(String cause) {
    return new Series(row, contender, description, periods, cause);
  }

  /** The periods from which the figures are computed. */
  public List<Period> measured() {
    return periods.subList(Math.max(0, periods.size() - MEASURED_PERIODS), periods.size());
  }

  /** The duration of the periods before the measurement. */
  public double warmUpSeconds() {
    return Period.totalSeconds(periods) - Period.totalSeconds(measured());
  }

  /** The periods of the first minute; empty if the series is shorter, or has failed. */
  public List<Period> firstMinute() {
    for (int end = 1; end <= periods.size() && failure == null; end++) {
      if (Period.totalSeconds(periods.subList(0, end)) >= MINUTE_SECONDS) {
        return periods.subList(0, end);
      }
    }
    return List.of();
  }

  /** Returns why the figures must not be published; empty if they may be. */
  public Optional<String> refusal() {
    if (failure != null) {
      return Optional.of("failed: " + failure);
    }
    return row.isIdle() || Period.areWarm(measured())
        ? Optional.empty()
        : Optional.of(
            String.format(
                Locale.ROOT,
                "not warm: the JIT compilers used %.0f%% of the CPU time after a warm-up of %.0f s",
                100 * Period.compilerShare(measured()),
                warmUpSeconds()));
  }
}
