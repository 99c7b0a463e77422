package io.raftlog.simulation;

import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.clients.LogClients;
import io.raftlog.simulation.cluster.Cluster;
import io.raftlog.simulation.cluster.Links;
import io.raftlog.simulation.cluster.ReplicaProcess;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.Settings;
import io.raftlog.simulation.cluster.Settings.DiskSettings;
import io.raftlog.simulation.cluster.Settings.NetworkSettings;
import io.raftlog.simulation.cluster.Settings.RateSettings;
import io.raftlog.simulation.cluster.Settings.ReplicaSettings;
import io.raftlog.simulation.cluster.Settings.WorkloadSettings;
import io.raftlog.simulation.cluster.SimulatedDisk;
import io.raftlog.simulation.cluster.SimulatedNode;
import io.raftlog.simulation.cluster.Trace;
import io.raftlog.simulation.cluster.World;
import java.io.PrintStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tests that a follower detects that its disk was restored from an older volume snapshot.
 *
 * <p>While the third node is partitioned, the follower acknowledges entries, and its disk is then
 * rolled back. Shortly afterwards, the leader crashes and the third node returns. The follower must
 * have stopped by then, or the two could elect a leader that lacks acknowledged records. The
 * scenario repeats until the time is up.
 */
public final class RestoredDiskTrial implements SeededRun {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final long ELECTION_TIMEOUT = 300 * MILLI;
  private static final long HEARTBEAT = 50 * MILLI;
  private static final String LOG = "log0";

  private final long seed;
  private final long seconds;
  private final World world;
  private final SeededRandom random;
  private final Cluster cluster;
  private final LogClients log;
  private final LivenessCheck livenessCheck;

  /**
   * Creates a run, which {@link #run} starts.
   *
   * @param seed determines everything in the run
   * @param seconds the virtual time in which disks are restored
   * @param trace receives a line for each event, or null
   */
  public RestoredDiskTrial(long seed, long seconds, @Nullable PrintStream trace) {
    this.seed = seed;
    this.seconds = seconds;
    SeededRandom seeded = new SeededRandom(seed);
    this.world = new World(settings(seeded), seeded, new Trace(trace));
    this.random = world.newRandom();
    this.cluster = new Cluster(world);
    this.log = new LogClients(world, LOG, cluster.nodes());
    this.livenessCheck = new LivenessCheck(world, cluster, List.of(log));
  }

  private static Settings settings(SeededRandom random) {
    return new Settings(
        3,
        1,
        new ReplicaSettings(
            ELECTION_TIMEOUT,
            HEARTBEAT,
            1 << 20,
            16 << 20,
            256,
            3 * SECOND,
            1 << 20,
            64 << 20,
            65_536,
            random.chance(0.5) ? 2_048 : 32 << 20,
            random.logUniform(256, 65_536),
            Settings.FORGETS_NOBODY),
        new NetworkSettings(
            MILLI / 2,
            random.logUniform(MILLI / 10, 2 * MILLI),
            random.chance(0.5),
            false,
            0,
            random.nextDouble() * 0.1,
            random.nextDouble() * 0.05,
            0,
            RateSettings.UNBOUNDED),
        new DiskSettings(false, MILLI / 5, MILLI / 5, MILLI / 5, random.chance(0.5)),
        100,
        new WorkloadSettings(3, 1, 4, 20 * MILLI, 32, 2, 0, 0));
  }

  @Override
  public SimulationResult run() {
    Violation violation = null;
    try {
      cluster.nodes().forEach(node -> world.watch(node::start));
      log.start();
      while (world.now() < seconds * SECOND) {
        pass(HEARTBEAT);
        if (cluster.mayLoseAnother()) {
          restoreOne();
        }
      }
      livenessCheck.run();
      log.check(cluster.committed(LOG));
      world.counters.add(Simulation.CHECKED);
    } catch (Violation e) {
      violation = e;
    }
    return new SimulationResult(
        " -Drestoring", seed, seconds, violation, world.trace.hash(), world.counters);
  }

  private void restoreOne() {
    SimulatedNode leader = leader();
    boolean isFollowed =
        leader != null
            && cluster.nodes().stream().allMatch(node -> durableTerm(node) == term(leader));
    if (leader == null || !isFollowed) {
      return;
    }
    List<SimulatedNode> others = cluster.nodes().stream().filter(node -> node != leader).toList();
    int first = random.nextInt(2);
    SimulatedNode follower = others.get(first);
    SimulatedNode away = others.get(1 - first);
    Links links = cluster.network().links();
    links.cutBothWays(away.number(), leader.number());
    links.cutBothWays(away.number(), follower.number());
    long term = term(leader);
    SimulatedDisk snapshot = follower.disk().snapshot();
    pass(random.between(1, 20) * HEARTBEAT);
    if (leader() == leader && term(leader) == term) {
      follower.crash();
      follower.restore(snapshot);
      pass(random.nextLong(ELECTION_TIMEOUT / 4));
      follower.start();
      pass(3 * HEARTBEAT); // the follower hears from the leader meanwhile
      if (leader() == leader && term(leader) == term) {
        world.counters.add("fault.RESTORED");
        leader.crash();
      }
    }
    links.healAll();
    pass(random.between(2, 6) * ELECTION_TIMEOUT);
    leader.start();
    repair(follower);
  }

  /**
   * Restarts a replica that has failed, as a supervisor would; it must refuse to start. Then
   * replaces the disk by an empty one, as the replica's message tells the operator to.
   */
  private void repair(SimulatedNode node) {
    ReplicaProcess process = node.process();
    if (process != null && process.hasFailed()) {
      world.counters.add("restored.stopped");
      node.crash();
      node.start();
      Violation.unless(
          node.hasRefusedToStart(),
          "StaysStopped",
          () -> node.id() + " starts again from a disk that has forgotten something");
      node.wipe();
      cluster.hasLost(node);
      node.start();
    }
  }

  private @Nullable SimulatedNode leader() {
    return cluster.nodes().stream()
        .filter(node -> node.process() != null && node.process().leads())
        .findFirst()
        .orElse(null);
  }

  private static long term(SimulatedNode node) {
    ReplicaProcess process = node.process();
    return process == null ? -1 : process.core(LOG).term();
  }

  private static long durableTerm(SimulatedNode node) {
    return node.disk().durable(LOG).decoded().term();
  }

  private void pass(long nanos) {
    world.queue.runUntil(world.now() + nanos);
    world.check();
  }
}
