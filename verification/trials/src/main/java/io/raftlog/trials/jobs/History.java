package io.raftlog.trials.jobs;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/**
 * Records the responses that clients and workers received in one scenario, by job number.
 * Thread-safe.
 */
final class History {
  /** How many jobs were lost, duplicated, or leased out of order. */
  record Findings(int lost, int doubled, int outOfOrder) {
    static final Findings NONE = new Findings(0, 0, 0);
  }

  /** Maps the id that the queue assigned to a job to the job's number in the scenario. */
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
   * Compares the recorded responses with the queue's final state.
   *
   * @param results the results of the completed jobs, by id; a worker reports its lease number as
   *     the result
   * @param dead the ids of the jobs that used up their attempts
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

  /**
   * Counts the jobs that were first leased before an older job of the same or a higher priority.
   * Delayed jobs are ignored.
   */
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
