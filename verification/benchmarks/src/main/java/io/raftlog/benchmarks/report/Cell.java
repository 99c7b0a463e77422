package io.raftlog.benchmarks.report;

import io.raftlog.benchmarks.load.Client;
import io.raftlog.benchmarks.load.Measurement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The measurements of all contenders and rounds with one client, one payload size and one number of
 * appends in flight.
 *
 * @param payloadBytes size of each payload
 * @param inFlight number of appends in flight
 * @param measurements the measurements of every contender in every round
 */
record Cell(int payloadBytes, int inFlight, List<Measurement> measurements) {
  /** The contender with which ratios compare the others. */
  static final String OURS = "raftlog";

  /** Whether a contender is raftlog, on a member or through a client. */
  static boolean isOurs(String contender) {
    return contender.startsWith(OURS);
  }

  /** Groups the measurements of a run into cells, in ascending order. */
  static List<Cell> of(List<Measurement> measurements) {
    Map<Measurement, List<Measurement>> groups =
        new TreeMap<>(
            Comparator.comparingInt(Measurement::payloadBytes)
                .thenComparing(m -> m.client().flags())
                .thenComparing(m -> m.client().load())
                .thenComparingInt(Measurement::inFlight));
    measurements.forEach(m -> groups.computeIfAbsent(m, first -> new ArrayList<>()).add(m));
    return groups.values().stream()
        .map(all -> new Cell(all.get(0).payloadBytes(), all.get(0).inFlight(), all))
        .toList();
  }

  Client client() {
    return measurements.get(0).client();
  }

  String title() {
    return Figures.bytes(payloadBytes)
        + ", "
        + inFlight
        + " in flight"
        + (client().equals(Client.NATURAL) ? "" : ", " + client().title());
  }

  /** The measured contenders, in the order in which they ran. */
  List<String> contenders() {
    return measurements.stream().map(Measurement::contender).distinct().toList();
  }

  /** The measurements of a contender. */
  List<Measurement> of(String contender) {
    return measurements.stream().filter(m -> m.contender().equals(contender)).toList();
  }

  /** Whether a measured contender syncs before it acknowledges. */
  boolean syncs(String contender) {
    return of(contender).get(0).description().durable();
  }

  /**
   * The spread of a figure over the rounds of a contender. Rounds in which the figure is null do
   * not count.
   */
  Optional<Spread> spread(String contender, Function<Measurement, @Nullable Double> figure) {
    return Spread.of(of(contender).stream().map(figure).filter(Objects::nonNull).toList());
  }

  /** The throughput of raftlog divided by that of another contender, compared within each round. */
  Optional<Spread> ratioOfOursTo(String contender) {
    List<Double> ratios = new ArrayList<>();
    for (Measurement ours : of(OURS)) {
      for (Measurement theirs : of(contender)) {
        if (theirs.round() == ours.round() && theirs.appendsPerSecond() > 0) {
          ratios.add(ours.appendsPerSecond() / theirs.appendsPerSecond());
        }
      }
    }
    return Spread.of(ratios);
  }
}
