package io.raftlog.benchmarks.report;

import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.limits.Limit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/** Computes the limits that apply to a cell, from the limits of the machine in the same run. */
final class Bounds {
  private final List<Limit> limits;

  Bounds(List<Limit> limits) {
    this.limits = limits;
  }

  /**
   * The appends per second that three raw writers would reach at the same time, if each batch
   * contained all appends in flight. Values between measured sizes are interpolated
   * logarithmically; beyond them the nearest value is used. No durable log can reach this, because
   * usually half of the appends in flight are being transferred while the other half is written.
   */
  Optional<Double> appendsPerSecond(Limit.Name name, Cell cell) {
    long batchBytes = (long) cell.payloadBytes() * cell.inFlight();
    return interpolated(name, Contender.REPLICAS, batchBytes, Limit::megabytesPerSecond)
        .map(megabytes -> megabytes * 1e6 / Contender.REPLICAS / cell.payloadBytes());
  }

  private Optional<Double> interpolated(
      Limit.Name name, int writers, long bytes, ToDoubleFunction<Limit> figure) {
    TreeMap<Long, Double> bySize = new TreeMap<>();
    for (Limit limit : limits) {
      if (limit.name() == name && limit.writers() == writers) {
        List<Double> values =
            limits.stream()
                .filter(
                    l ->
                        l.name() == name
                            && l.writers() == writers
                            && l.batchBytes() == limit.batchBytes())
                .map(figure::applyAsDouble)
                .toList();
        Spread.of(values).ifPresent(s -> bySize.put((long) limit.batchBytes(), s.median()));
      }
    }
    var below = bySize.floorEntry(bytes);
    var above = bySize.ceilingEntry(bytes);
    if (below == null || above == null) {
      var nearest = below == null ? above : below;
      return Optional.ofNullable(nearest).map(Map.Entry::getValue);
    }
    if (below.getKey().equals(above.getKey())) {
      return Optional.of(below.getValue());
    }
    double part =
        Math.log((double) bytes / below.getKey())
            / Math.log((double) above.getKey() / below.getKey());
    return Optional.of(
        Math.exp(Math.log(below.getValue()) * (1 - part) + Math.log(above.getValue()) * part));
  }
}
