package io.raftlog.jepsen.checker;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Collects the anomalies of a run. */
public final class Findings {
  /** The number of examples that are kept for each kind of anomaly. */
  private static final int MAX_EXAMPLES = 5;

  private final Map<Anomaly, Integer> counts;
  private final Map<Anomaly, List<String>> examples;
  private final String prefix;

  Findings() {
    this(new EnumMap<>(Anomaly.class), new EnumMap<>(Anomaly.class), "");
  }

  private Findings(
      Map<Anomaly, Integer> counts, Map<Anomaly, List<String>> examples, String prefix) {
    this.counts = counts;
    this.examples = examples;
    this.prefix = prefix;
  }

  /** Returns a view that begins each description with a prefix. */
  Findings prefixed(String text) {
    return new Findings(counts, examples, text);
  }

  void add(Anomaly anomaly, Supplier<String> what) {
    int count = counts.merge(anomaly, 1, Integer::sum);
    if (count <= MAX_EXAMPLES) {
      examples.computeIfAbsent(anomaly, any -> new ArrayList<>()).add(prefix + what.get());
    }
  }

  /** Returns how many anomalies of each kind were found. */
  public Map<Anomaly, Integer> counts() {
    return Collections.unmodifiableMap(counts);
  }

  /** Descriptions of the first few anomalies of a kind. */
  public List<String> examples(Anomaly anomaly) {
    return examples.getOrDefault(anomaly, List.of());
  }
}
