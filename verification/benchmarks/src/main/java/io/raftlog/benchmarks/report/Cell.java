package io.raftlog.benchmarks.report;

import io.raftlog.benchmarks.load.Client;
import io.raftlog.benchmarks.load.Measurement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The measurements of all contenders and rounds under one load.
 *
 * @param title describes the load
 * @param measurements the measurements of every contender in every round, at least one
 */
record Cell(String title, List<Measurement> measurements) {
  /** The baseline contender for all ratios. */
  static final String OURS = "raftlog";

  /** Whether a contender is raftlog, on a member or through a client. */
  static boolean isOurs(String contender) {
    return contender.startsWith(OURS);
  }

  /** Groups the measurements of a run into cells, in the order in which they ran. */
  static List<Cell> of(List<Measurement> measurements) {
    Map<String, List<Measurement>> groups = new LinkedHashMap<>();
    measurements.forEach(m -> groups.computeIfAbsent(load(m), unused -> new ArrayList<>()).add(m));
    return groups.values().stream().map(all -> new Cell(load(all.get(0)), all)).toList();
  }

  private static String load(Measurement m) {
    return "random "
        + Figures.bytes(m.payloadBytes())
        + (m.inFlight() == 1 ? ", one at a time" : " × " + Figures.count(m.inFlight()))
        + (m.client().equals(Client.NATURAL) ? "" : ", " + m.client().title());
  }

  /** Returns the metrics by which this cell compares the contenders, the main metric first. */
  List<Figure> figures() {
    return measurements.get(0).inFlight() == 1
        ? List.of(Figure.P50, Figure.P99)
        : List.of(Figure.RATE);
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

  /** The spread of a figure over the rounds of a measured contender. */
  Spread spread(String contender, Figure figure) {
    return Spread.of(of(contender).stream().map(figure::of).toList()).orElseThrow();
  }

  /**
   * Returns a contender's speedup over raftlog, based on their medians. Both must have been
   * measured in this cell.
   */
  double lead(String contender, Figure figure) {
    return figure.lead(spread(contender, figure).median(), spread(OURS, figure).median());
  }

  /** Returns the speedup of each measurement over the baseline measurement of the same round. */
  static List<Double> leads(List<Measurement> measured, List<Measurement> bases, Figure figure) {
    List<Double> leads = new ArrayList<>();
    for (Measurement one : measured) {
      for (Measurement base : bases) {
        if (base.round() == one.round()) {
          leads.add(figure.lead(figure.of(one), figure.of(base)));
        }
      }
    }
    return leads;
  }
}
