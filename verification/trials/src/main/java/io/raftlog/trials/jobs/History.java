package io.raftlog.trials.jobs;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/** The answers that clients and workers got in one scenario, by the job's number. Thread-safe. */
final class History {
  /** Numbers of jobs. */
  record Findings(int lost, int doubled, int outOfOrder) {
    static final Findings NONE = new Findings(0, 0, 0);
  }

  /** The jobs' numbers, by the ids that the queue gave them. */
  private final Map<Long, Integer> numbers = new ConcurrentSkipListMap<>();

  private final Map<Integer, Long> firstLeases = new ConcurrentHashMap<>();
  private final Map<Integer, Long> completingLeases = new ConcurrentHashMap<>();
  private final Set<String> attempts = ConcurrentHashMap.newKeySet();
  private final Set<Integer> doubled = ConcurrentHashMap.newKeySet();
  private final Scenario scenario;

  History(Scenario scenario) {
    this.scenario = scenario;
  }

  void submitted(int number, long id) {
    numbers.put(id, number);
  }

  void leased(int number, int attempt, long lease) {
    if (!attempts.add(number + "/" + attempt)) {
      doubled.add(number);
    }
    if (attempt == 1) {
      firstLeases.put(number, lease);
    }
  }

  void completed(int number, long lease) {
    if (completingLeases.put(number, lease) != null) {
      doubled.add(number);
    }
  }

  int completions() {
    return completingLeases.size();
  }

  /**
   * Compares the answers with the queue's state at the end.
   *
   * @param results of the completed jobs, by id; a worker's result is its lease's number
   * @param dead the ids of the dead letters
   */
  Findings compare(Map<Long, Long> results, Set<Long> dead) {
    int found = 0;
    for (Map.Entry<Long, Integer> job : numbers.entrySet()) {
      Long lease = completingLeases.get(job.getValue());
      boolean isThere =
          scenario.fate(job.getValue()) == Scenario.Fate.ALWAYS_FAILS
              ? dead.contains(job.getKey())
              : lease != null && lease.equals(results.get(job.getKey()));
      found += isThere ? 1 : 0;
    }
    long unknown =
        Stream.concat(results.keySet().stream(), dead.stream())
            .filter(id -> !numbers.containsKey(id))
            .count();
    return new Findings(scenario.jobs() - found, doubled.size() + (int) unknown, outOfOrder());
  }

  /** A job must not be leased before an older one that has at least its priority, and no delay. */
  private int outOfOrder() {
    NavigableMap<Integer, Long> lastLeaseByPriority = new TreeMap<>();
    int count = 0;
    for (int number : numbers.values()) {
      Long lease = firstLeases.get(number);
      if (lease != null && scenario.fate(number) != Scenario.Fate.DELAYED) {
        int priority = scenario.priority(number);
        if (lastLeaseByPriority.tailMap(priority).values().stream()
            .anyMatch(older -> older >= lease)) {
          count++;
        }
        lastLeaseByPriority.merge(priority, lease, Math::max);
      }
    }
    return count;
  }
}
