package io.raftlog.simulation;

import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.Settings;
import io.raftlog.simulation.cluster.Trace;
import io.raftlog.simulation.cluster.World;
import io.raftlog.simulation.operations.Operations;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/**
 * Tests the cluster's agent, the catalog and the scheduler. An application creates, fills and
 * deletes logs, while an operator changes members, builders and disks, and nodes and links fail.
 */
public final class OperationsTrial implements SeededRun {
  private final long seed;
  private final long seconds;
  private final World world;

  /**
   * Creates a run, which {@link #run} starts.
   *
   * @param seed determines everything in the run
   * @param seconds the virtual time under faults; the time until the cluster has recovered is added
   * @param trace receives a line for each event, or null
   */
  public OperationsTrial(long seed, long seconds, @Nullable PrintStream trace) {
    this.seed = seed;
    this.seconds = seconds;
    SeededRandom random = new SeededRandom(seed);
    this.world = new World(Settings.draw(random), random, new Trace(trace));
  }

  @Override
  public SimulationResult run() {
    Violation violation = null;
    try {
      Operations.run(world, seconds);
      world.counters.add(Simulation.CHECKED);
    } catch (Violation e) {
      violation = e;
    }
    return new SimulationResult(
        " -Doperations=true", seed, seconds, violation, world.trace.hash(), world.counters);
  }
}
