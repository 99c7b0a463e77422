package io.raftlog.simulation;

import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.Counters;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The result of a run. */
public final class SimulationResult {
  /** The options of the replay command that choose the kind of run. */
  private final String options;

  private final long seed;
  private final long seconds;
  private final @Nullable Violation violation;
  private final long traceHash;
  private final Counters counters;

  SimulationResult(
      String options,
      long seed,
      long seconds,
      @Nullable Violation violation,
      long traceHash,
      Counters counters) {
    this.options = options;
    this.seed = seed;
    this.seconds = seconds;
    this.violation = violation;
    this.traceHash = traceHash;
    this.counters = counters;
  }

  /** The run's seed. */
  public long seed() {
    return seed;
  }

  /** The violation that ended the run, or null if there was none. */
  public @Nullable Violation violation() {
    return violation;
  }

  /** A hash of all events. Two runs with the same events have the same hash. */
  public long traceHash() {
    return traceHash;
  }

  /** How often each kind of event, such as a crash or an election, occurred in the run. */
  public Map<String, Long> counts() {
    return counters.all();
  }

  Counters counters() {
    return counters;
  }

  /** The violation, with the command that replays the run. */
  public String report() {
    return "seed "
        + seed
        + ", commit "
        + GitCommit.current()
        + ": "
        + violation
        + "\n  "
        + replayCommand();
  }

  /** The command that replays this run and prints its events. */
  public String replayCommand() {
    return "mvn -q -Psimulate"
        + options
        + " -Dseed="
        + seed
        + " -Dseconds="
        + seconds
        + " -Dtrace=true";
  }
}
