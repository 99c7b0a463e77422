package io.raftlog.benchmarks;

import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.load.Load;
import io.raftlog.benchmarks.load.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Plans the warm-up and measurement steps of the workload {@code append}. */
final class Steps {
  private static final int MANY_IN_FLIGHT = 1_024;
  private static final int WAITING_THREADS = 64;

  private Steps() {}

  /**
   * Returns the steps of {@code append} for one payload size. All loads first run for an equal part
   * of the warm-up, and are then measured in turn.
   */
  static List<Step> ofAppend(Options options, Payloads payloads, Duration warmUp) {
    int count = options.loads().stream().mapToInt(load -> inFlight(options, load).size()).sum();
    List<Step> steps = new ArrayList<>();
    for (boolean isWarm : List.of(false, true)) {
      Duration before = isWarm ? options.duration().dividedBy(5) : warmUp.dividedBy(count);
      Duration measured = isWarm ? options.duration() : Duration.ZERO;
      for (Load load : options.loads()) {
        for (int inFlight : inFlight(options, load)) {
          steps.add(new Step(payloads, load, inFlight, before, measured));
        }
      }
    }
    return steps;
  }

  private static List<Integer> inFlight(Options options, Load load) {
    return switch (load) {
      case PERMIT -> options.inFlight();
      case BULK -> List.of(MANY_IN_FLIGHT);
      case THREADS -> List.of(WAITING_THREADS);
    };
  }
}
