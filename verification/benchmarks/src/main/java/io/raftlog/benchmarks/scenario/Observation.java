package io.raftlog.benchmarks.scenario;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The named figures from one round of a workload.
 *
 * @param workload the workload's label
 * @param round the number of the round, from 1
 * @param what the label of the measured case in the report
 * @param figures the figures by name with unit, in the order of the report
 */
public record Observation(String workload, int round, String what, Map<String, Double> figures) {
  /** The name of the figure that counts incorrect records, which must be 0. */
  static final String WRONG = "wrong";

  /** Makes the map unmodifiable. */
  public Observation {
    figures = Collections.unmodifiableMap(new LinkedHashMap<>(figures));
  }

  /** Returns the number of records that failed the workload's correctness check. */
  public long wrong() {
    return figures.getOrDefault(WRONG, 0.0).longValue();
  }
}
