package io.raftlog.simulation.cluster;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Named counters of the events in a run, such as crashes and elections. */
public final class Counters {
  private final Map<String, Long> counts = new HashMap<>();

  public void add(String what) {
    add(what, 1);
  }

  public void add(String what, long count) {
    counts.merge(what, count, Long::sum);
  }

  public long of(String what) {
    return counts.getOrDefault(what, 0L);
  }

  public void addAll(Counters others) {
    others.counts.forEach(this::add);
  }

  /** All counts, sorted by name. */
  public Map<String, Long> all() {
    return new TreeMap<>(counts);
  }

  /** The sum of all counts whose name begins with a prefix. */
  public long sum(String prefix) {
    long sum = 0;
    for (Map.Entry<String, Long> count : counts.entrySet()) {
      if (count.getKey().startsWith(prefix)) {
        sum += count.getValue();
      }
    }
    return sum;
  }
}
