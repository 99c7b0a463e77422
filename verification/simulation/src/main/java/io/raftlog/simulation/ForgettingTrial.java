package io.raftlog.simulation;

import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.entry.RunCursor;
import io.raftlog.simulation.checkers.RecordKey;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.clients.EvictedProducer;
import io.raftlog.simulation.clients.LogClients;
import io.raftlog.simulation.clients.RestlessProducer;
import io.raftlog.simulation.cluster.Cluster;
import io.raftlog.simulation.cluster.Faults;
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
import io.raftlog.simulation.cluster.TrimSettings;
import io.raftlog.simulation.cluster.World;
import io.raftlog.simulation.invariants.CommittedLog;
import io.raftlog.spi.StoredEntry;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tests a log with a tiny producer table, under all faults. Producer ids are constantly evicted and
 * reused, while partitioned nodes still have old appends to send. Each call must append at most one
 * record, even if its producer is evicted, and its reported outcome must match the log.
 */
public final class ForgettingTrial implements SeededRun {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final String LOG = "log0";
  private static final int PRODUCERS = 6;
  private static final long APPEND_TIMEOUT_NANOS = 3 * SECOND;

  /**
   * The producer expiry time. As in every log, it exceeds the time for which a node resends an
   * append. Some producers pause for long enough to expire.
   */
  private static final long EXPIRY_NANOS = APPEND_TIMEOUT_NANOS + SECOND;

  private final long seed;
  private final long seconds;
  private final World world;
  private final Cluster cluster;
  private final Faults faults;
  private final LogClients log;
  private final LivenessCheck livenessCheck;
  private final EvictedProducer pod;
  private final List<RestlessProducer> producers = new ArrayList<>();

  /**
   * Creates a run, which {@link #run} starts.
   *
   * @param seed determines everything in the run
   * @param seconds the virtual time under faults; the time until the cluster has recovered is added
   * @param trace receives a line for each event, or null
   */
  public ForgettingTrial(long seed, long seconds, @Nullable PrintStream trace) {
    this.seed = seed;
    this.seconds = seconds;
    SeededRandom seeded = new SeededRandom(seed);
    this.world = new World(settings(seeded), seeded, new Trace(trace));
    SeededRandom random = world.newRandom();
    this.cluster = new Cluster(world);
    this.faults = new Faults(world, cluster);
    this.log = new LogClients(world, LOG, cluster.nodes());
    this.livenessCheck = new LivenessCheck(world, cluster, List.of(log));
    for (int i = 0; i < PRODUCERS; i++) {
      producers.add(new RestlessProducer(world, log, random.fork(), "p" + i));
    }
    this.pod = new EvictedProducer(world, log, random.fork());
  }

  private static Settings settings(SeededRandom random) {
    LogSettings producerLimits =
        random.chance(0.7)
            ? new LogSettings((int) random.between(2, 4), Long.MAX_VALUE)
            : new LogSettings((int) random.between(2, 10), EXPIRY_NANOS);
    boolean calm = random.chance(0.3);
    return new Settings(
        3,
        1,
        new ReplicaSettings(
            300 * MILLI,
            50 * MILLI,
            1 << 20,
            16 << 20,
            256,
            APPEND_TIMEOUT_NANOS,
            1 << 20,
            64 << 20,
            65_536,
            random.chance(0.5) ? 2_048 : 32 << 20,
            random.logUniform(256, 65_536),
            producerLimits),
        new NetworkSettings(
            MILLI / 2,
            random.logUniform(MILLI / 10, 20 * MILLI),
            random.chance(0.5),
            random.chance(0.3),
            calm ? 0 : random.nextDouble() * 0.1,
            calm ? 0 : random.nextDouble() * 0.1,
            calm ? 0 : random.nextDouble() * 0.05,
            0,
            RateSettings.draw(random.aside(1))),
        new DiskSettings(false, MILLI / 5, MILLI / 5, MILLI / 5, random.chance(0.5)),
        100,
        new WorkloadSettings(1, 1, 1, SECOND, 32, 1, 0, 0),
        TrimSettings.draw(random.aside(2)));
  }

  @Override
  public SimulationResult run() {
    Violation violation = null;
    try {
      runFaultsAndRecover();
      Map<RecordKey, List<Long>> offsets = offsets(cluster.committed(LOG));
      producers.forEach(producer -> producer.check(offsets));
      log.checkTrims();
      world.counters.add(Simulation.CHECKED);
    } catch (Violation e) {
      violation = e;
    }
    return new SimulationResult(
        " -Dforgetting", seed, seconds, violation, world.trace.hash(), world.counters);
  }

  private void runFaultsAndRecover() {
    for (SimulatedNode node : cluster.nodes()) {
      world.watch(node::start);
    }
    producers.forEach(RestlessProducer::start);
    if (seed % 4 == 0) {
      pod.start();
    }
    log.startTrims();
    faults.start();
    for (long at = 2 * SECOND; at + 2 * SECOND < seconds * SECOND; at += 5 * SECOND) {
      world.queue.at(at, this::changeLeaderBehindAFollower);
    }
    while (world.now() < seconds * SECOND) {
      world.queue.runUntil(world.now() + SECOND / 100);
      world.check();
    }
    faults.end();
    producers.forEach(RestlessProducer::stop);
    pod.stop();
    livenessCheck.run();
    world.queue.runUntil(world.now() + 2 * APPEND_TIMEOUT_NANOS);
    for (SimulatedNode node : cluster.nodes()) {
      ReplicaProcess process = node.process();
      if (process != null && !node.isPaused()) {
        producers.forEach(producer -> producer.checkNobodyWaits(process));
      }
    }
  }

  /**
   * Withholds entries from one follower while producers are evicted, and then changes the leader.
   * The follower then resends appends whose outcomes it has not seen. Random faults rarely produce
   * this sequence.
   */
  private void changeLeaderBehindAFollower() {
    cluster.nodes().stream()
        .filter(node -> !node.leads())
        .findFirst()
        .ifPresent(node -> cluster.network().links().starve(node.number()));
    world.queue.after(SECOND, () -> cluster.nodes().forEach(ForgettingTrial::transferLeadership));
    world.queue.after(3 * SECOND / 2, cluster.network().links()::feedAll);
  }

  private static void transferLeadership(SimulatedNode node) {
    ReplicaProcess process = node.process();
    if (process != null && process.leads()) {
      process
          .replica(LOG)
          .tasks()
          .execute(() -> process.core(LOG).transferLeadership(process.nowNanos()));
    }
  }

  /**
   * Finds the offsets of each call's record, by its payload. Checks that no call has several
   * records.
   */
  private Map<RecordKey, List<Long>> offsets(CommittedLog committed) {
    Map<RecordKey, List<Long>> offsets = new HashMap<>();
    for (long index = 1; index <= committed.lastIndex(); index++) {
      StoredEntry entry = committed.at(index).entry();
      if (EntryLayout.header(entry.bytes()).kind() != EntryKind.RECORDS) {
        continue;
      }
      long offset = entry.firstOffset();
      for (RunCursor run = committed.at(index).runs(); run.nextRun(); ) {
        pod.check(index, run);
        int at = run.recordsFrom();
        for (int i = 0; i < run.count() && !run.isControl(); i++) {
          RecordKey key =
              log.payloads()
                  .keyOf(run.body(at), run.producer().toString(), run.firstSequence() + i);
          offsets.computeIfAbsent(key, call -> new ArrayList<>()).add(offset++);
          at = run.after(at);
        }
      }
    }
    offsets.forEach(
        (call, places) ->
            Violation.unless(
                places.size() == 1,
                "OneCallOneRecord",
                () -> "the record of one call, " + call + ", is at the offsets " + places));
    return offsets;
  }
}
