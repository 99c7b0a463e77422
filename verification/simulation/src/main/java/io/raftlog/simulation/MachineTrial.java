package io.raftlog.simulation;

import io.raftlog.Retention;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.Cluster;
import io.raftlog.simulation.cluster.Faults;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.Settings;
import io.raftlog.simulation.cluster.Trace;
import io.raftlog.simulation.cluster.TrimSettings;
import io.raftlog.simulation.cluster.World;
import io.raftlog.simulation.invariants.Invariants;
import io.raftlog.simulation.machines.MachineWorkload;
import java.io.PrintStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tests a state machine on every node, under all faults. Nodes also crash while a snapshot is
 * saved, transferred or loaded. Every result and every state must be consistent with the committed
 * log.
 */
public final class MachineTrial implements SeededRun {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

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
  public MachineTrial(long seed, long seconds, @Nullable PrintStream trace) {
    this.seed = seed;
    this.seconds = seconds;
    SeededRandom random = new SeededRandom(seed);
    this.world = new World(settings(random), random, new Trace(trace));
  }

  static Settings settings(SeededRandom random) {
    Settings drawn = Settings.draw(random);
    int nodes = random.pick(List.of(1, 2, 3, 3, 3, 3, 3, 3, 4, 5, 5));
    return new Settings(
        nodes,
        1,
        replica(random, nodes),
        drawn.network(),
        drawn.disk(),
        MachineWorkload.CLOCK_DRIFT_PPM,
        drawn.workload(),
        new TrimSettings(retention(random), 0, 0));
  }

  private static Retention retention(SeededRandom random) {
    if (random.chance(0.35)) {
      return Retention.FOREVER;
    }
    return random.chance(0.8) ? MachineWorkload.TIGHT : TrimSettings.drawRetention(random);
  }

  private static Settings.ReplicaSettings replica(SeededRandom random, int nodes) {
    // Snapshots are split into parts of half this size.
    int maxBatchBytes = (int) random.logUniform(512, 4_096);
    boolean isTight = random.chance(0.3);
    // Skipping a command needs one producer id for the skip, and one for each node that confirms
    // it. The producer table must hold them all.
    LogSettings producers =
        random.chance(0.6)
            ? Settings.FORGETS_NOBODY
            : new LogSettings(
                nodes + (int) random.between(1, 6),
                random.chance(0.5) ? Long.MAX_VALUE : 4 * SECOND);
    return new Settings.ReplicaSettings(
        300 * MILLI,
        75 * MILLI,
        (int) random.logUniform(512, 1 << 20),
        16 << 20,
        256,
        3 * SECOND,
        maxBatchBytes,
        isTight ? maxBatchBytes * random.between(1, 4) : 64 << 20,
        isTight ? (int) random.logUniform(4, 64) : 65_536,
        random.chance(0.5) ? 2_048 : 32 << 20,
        random.logUniform(256, 65_536),
        producers);
  }

  @Override
  public SimulationResult run() {
    Cluster cluster = new Cluster(world);
    Faults faults = new Faults(world, cluster);
    Violation violation = null;
    try (MachineWorkload workload = new MachineWorkload(world, cluster)) {
      cluster.nodes().forEach(node -> world.watch(node::start));
      faults.start();
      workload.runUntil(seconds * SECOND);
      faults.end();
      new LivenessCheck(world, cluster, List.of()).healAll();
      workload.settleAndCheck();
      cluster.invariants().values().forEach(Invariants::atEnd);
      world.counters.add(Simulation.CHECKED);
    } catch (Violation e) {
      violation = e;
    }
    return new SimulationResult(
        " -Dmachines=true", seed, seconds, violation, world.trace.hash(), world.counters);
  }
}
