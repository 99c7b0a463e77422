package io.raftlog.trials.jobs;

import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The measurements of one scenario.
 *
 * @param completedSeconds when each job was completed, sorted
 * @param latencyMillis the time from each job's submission until its completion was acknowledged,
 *     sorted
 */
record Result(
    Scenario scenario,
    List<Double> completedSeconds,
    List<Double> latencyMillis,
    History.Findings findings,
    int leaderChanges) {
  static Result of(Scenario scenario, Load load, int leaderChanges) throws InterruptedException {
    List<Integer> completed =
        IntStream.range(0, scenario.jobs())
            .filter(job -> load.completedNanos[job] > 0)
            .boxed()
            .toList();
    return new Result(
        scenario,
        completed.stream().map(job -> load.completedNanos[job] / 1e9).sorted().toList(),
        completed.stream()
            .map(job -> (load.completedNanos[job] - load.submittedNanos[job]) / 1e6)
            .sorted()
            .toList(),
        load.audit(),
        leaderChanges);
  }

  double jobsPerSecond() {
    return completedSeconds.size() / Collections.max(completedSeconds);
  }

  /** Returns a latency percentile, using the nearest-rank method. */
  double percentileMillis(int percent) {
    return latencyMillis.get((latencyMillis.size() * percent + 99) / 100 - 1);
  }

  /** The longest time between two completions. */
  double pauseMillis() {
    return IntStream.range(1, completedSeconds.size())
        .mapToDouble(i -> 1000 * (completedSeconds.get(i) - completedSeconds.get(i - 1)))
        .max()
        .orElse(0);
  }
}
