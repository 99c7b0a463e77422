package io.raftlog.simulation;

import io.raftlog.Consistency;
import io.raftlog.LogStatus;
import io.raftlog.ReadOptions;
import io.raftlog.simulation.checkers.RecordKey;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.clients.LogClients;
import io.raftlog.simulation.clients.Probe;
import io.raftlog.simulation.cluster.Cluster;
import io.raftlog.simulation.cluster.ReplicaProcess;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.Settings;
import io.raftlog.simulation.cluster.Settings.DiskSettings;
import io.raftlog.simulation.cluster.Settings.NetworkSettings;
import io.raftlog.simulation.cluster.Settings.RateSettings;
import io.raftlog.simulation.cluster.Settings.ReplicaSettings;
import io.raftlog.simulation.cluster.Settings.WorkloadSettings;
import io.raftlog.simulation.cluster.SimulatedNode;
import io.raftlog.simulation.cluster.Trace;
import io.raftlog.simulation.cluster.World;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long a cluster has no leader after its leader crashed, as in the Raft thesis, §9.3.
 * There are five servers. Their logs differ in length, so two of the four that remain cannot be
 * elected. The heartbeat interval is half of the shortest election timeout, and the leader crashes
 * at a random time between two heartbeats.
 */
final class ElectionTrial {
  private static final long MILLI = 1_000_000;
  private static final int NODES = 5;
  private static final String LOG = "log0";

  private static final long JITTER_NANOS = MILLI / 10;
  private static final long STEP_NANOS = MILLI / 5;
  private static final int MAX_ATTEMPTS = 200;

  private final long timeoutNanos;
  private final long hopNanos;
  private final boolean lossIsNoticed;
  private final SeededRandom random;
  private final World world;
  private final Cluster cluster;
  private final LogClients clients;

  /**
   * Creates a trial with a new cluster.
   *
   * @param broadcastMillis the time from a request to its response, including one sync
   * @param lossIsNoticed whether some of the other nodes notice that their connection to the leader
   *     broke
   */
  ElectionTrial(
      long minTimeoutMillis,
      long maxTimeoutMillis,
      double broadcastMillis,
      boolean lossIsNoticed,
      long seed) {
    this.timeoutNanos = minTimeoutMillis * MILLI;
    this.hopNanos = (long) (broadcastMillis * MILLI / 3);
    this.lossIsNoticed = lossIsNoticed;
    this.world = new World(settings(), new SeededRandom(seed), new Trace(null));
    world.spreadElections((maxTimeoutMillis - minTimeoutMillis) * MILLI);
    this.random = world.newRandom();
    this.cluster = new Cluster(world);
    this.clients = new LogClients(world, LOG, cluster.nodes());
  }

  private Settings settings() {
    return new Settings(
        NODES,
        1,
        new ReplicaSettings(
            timeoutNanos,
            timeoutNanos / 2,
            1 << 20,
            16 << 20,
            256,
            60_000 * MILLI,
            1 << 20,
            64 << 20,
            65_536,
            32 << 20,
            32 << 20,
            Settings.FORGETS_NOBODY),
        new NetworkSettings(
            hopNanos, JITTER_NANOS, true, false, 0, 0, 0, 0, RateSettings.UNBOUNDED),
        new DiskSettings(false, hopNanos, JITTER_NANOS, JITTER_NANOS, false),
        0,
        new WorkloadSettings(1, 1, 1, 1_000 * MILLI, 32, 1, 0, 0));
  }

  /**
   * Runs the trial.
   *
   * @return how many milliseconds the cluster had no leader; empty if the leader lost its role
   *     before the crash, which happens when timeouts are hardly longer than a broadcast
   */
  OptionalDouble millisWithoutLeader() {
    cluster.nodes().forEach(SimulatedNode::start);
    SimulatedNode leader = settledLeader();
    List<SimulatedNode> others = new ArrayList<>(cluster.nodes());
    others.remove(leader);
    for (int i = 0; i < 3; i++) {
      // One node after another stops getting entries, so that all logs differ in length.
      cluster.network().links().starve(others.remove(random.nextInt(others.size())).number());
      append(leader, i);
      run(8 * hopNanos);
    }
    run(2 * timeoutNanos);
    broadcast(leader);
    run(random.nextLong(timeoutNanos / 2));
    return isSettled(leader) ? OptionalDouble.of(crash(leader)) : OptionalDouble.empty();
  }

  private double crash(SimulatedNode leader) {
    long crashed = world.now();
    if (lossIsNoticed) {
      leader.crash();
    } else {
      leader.vanish();
    }
    while (cluster.nodes().stream().noneMatch(ElectionTrial::leads)) {
      run(STEP_NANOS);
    }
    return (world.now() - crashed) / (double) MILLI;
  }

  /**
   * Starts a linearizable read, which makes the leader send a heartbeat to all followers
   * simultaneously. The script of the thesis also forced such a broadcast.
   */
  private static void broadcast(SimulatedNode node) {
    ReplicaProcess process = node.process();
    if (process != null) {
      var unused =
          process
              .replica(LOG)
              .reader()
              .read(
                  0,
                  ReadOptions.DEFAULT.withConsistency(Consistency.LINEARIZABLE),
                  process.nowNanos());
    }
  }

  private void append(SimulatedNode node, int number) {
    ReplicaProcess process = node.process();
    if (process != null) {
      new Probe(world, clients, process, new RecordKey("p" + number, 0, 0)).call();
    }
  }

  private SimulatedNode settledLeader() {
    for (int i = 0; i < MAX_ATTEMPTS; i++) {
      run(4 * timeoutNanos);
      for (SimulatedNode node : cluster.nodes()) {
        if (isSettled(node)) {
          return node;
        }
      }
    }
    throw new Violation("Liveness", "no leader that all follow");
  }

  private boolean isSettled(SimulatedNode leader) {
    return leads(leader)
        && cluster.isBootstrapped()
        && cluster.nodes().stream()
            .allMatch(node -> node == leader || follows(node.process(), leader.process()));
  }

  private static boolean follows(
      @Nullable ReplicaProcess process, @Nullable ReplicaProcess leader) {
    return process != null
        && leader != null
        && process.replica(LOG).status().role() == LogStatus.Role.FOLLOWER
        && process.core(LOG).term() == leader.core(LOG).term();
  }

  private static boolean leads(SimulatedNode node) {
    ReplicaProcess process = node.process();
    return process != null && process.leads();
  }

  private void run(long nanos) {
    world.queue.runUntil(world.now() + nanos);
    world.check();
  }
}
