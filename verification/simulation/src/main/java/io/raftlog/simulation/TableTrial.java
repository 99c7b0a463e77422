package io.raftlog.simulation;

import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.Cluster;
import io.raftlog.simulation.cluster.Faults;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.Trace;
import io.raftlog.simulation.cluster.World;
import io.raftlog.simulation.invariants.Invariants;
import io.raftlog.simulation.tables.TableWorkload;
import java.io.PrintStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tests the map and the elections of raftlog-table on every member, under all faults. */
public final class TableTrial implements SeededRun {
  private static final long SECOND = 1_000_000_000;

  private final long seed;
  private final long seconds;
  private final World world;

  /**
   * Creates a run, which {@link #run} starts.
   *
   * @param seed determines everything in the run
   * @param seconds the virtual time under faults; the time for the progress checks is added
   * @param trace receives a line for each event, or null
   */
  public TableTrial(long seed, long seconds, @Nullable PrintStream trace) {
    this.seed = seed;
    this.seconds = seconds;
    SeededRandom random = new SeededRandom(seed);
    this.world = new World(MachineTrial.settings(random), random, new Trace(trace));
  }

  @Override
  public SimulationResult run() {
    Cluster cluster = new Cluster(world);
    Faults faults = new Faults(world, cluster);
    Violation violation = null;
    try (TableWorkload workload = new TableWorkload(world, cluster)) {
      cluster.nodes().forEach(node -> world.watch(node::start));
      faults.start();
      workload.runUntil(seconds * SECOND);
      faults.end();
      new LivenessCheck(world, cluster, List.of()).healAll();
      workload.checkProgress();
      cluster.invariants().values().forEach(Invariants::atEnd);
      world.counters.add(Simulation.CHECKED);
    } catch (Violation e) {
      violation = e;
    }
    return new SimulationResult(
        " -Dtables=true", seed, seconds, violation, world.trace.hash(), world.counters);
  }
}
