package io.raftlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.clients.LogClients;
import io.raftlog.simulation.cluster.Cluster;
import io.raftlog.simulation.cluster.ReplicaProcess;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.SimulatedNode;
import io.raftlog.simulation.cluster.Trace;
import io.raftlog.simulation.cluster.World;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Injects a crash at every storage write of a scripted run. In the run, three nodes bootstrap a
 * log, append records and write checkpoints. The leader is partitioned with appends in flight,
 * which are truncated when it returns.
 *
 * <p>The storage contract guarantees that a crash preserves a prefix of the unsynced writes, and
 * this test tries every such prefix. Torn and reordered writes need no cases here: a storage
 * discards a torn write and all later writes, which the storage's own tests verify byte by byte.
 */
@Tag("long")
class ExhaustiveCrashTest {
  private static final long MILLI = 1_000_000;
  private static final long CUT_OFF_NANOS = 150 * MILLI;
  private static final long HEALED_NANOS = 420 * MILLI;
  private static final long END_NANOS = 550 * MILLI;
  private static final long SEED = 11;

  /** Which nodes crash, and whether the messages of the current loop round are still sent. */
  private enum Mode {
    NODE_AFTER_ITS_SENDS,
    NODE_BEFORE_ITS_SENDS,
    ALL_NODES,
  }

  /**
   * A crash at write number {@code at}, which preserves the {@code kept} oldest unsynced writes.
   */
  private record Crash(long at, int kept, Mode mode) {
    static final Crash NONE = new Crash(Long.MAX_VALUE, 0, Mode.ALL_NODES);
  }

  private World world = newWorld();
  private Cluster cluster = new Cluster(world);
  private int unsyncedAtCrash;

  @Test
  void shouldSurviveACrashAtEachWrite() {
    run(Crash.NONE);
    long operations = world.counters.of("disk.writes");
    assertThat(operations).isGreaterThan(50);
    assertThat(world.counters.of("log.truncations")).isPositive();
    assertThat(world.counters.of("disk.checkpoints")).isPositive();

    AtomicInteger crashes = new AtomicInteger();
    for (long at = 1; at <= operations; at++) {
      for (Mode mode : Mode.values()) {
        unsyncedAtCrash = 0;
        for (int kept = 0; kept <= unsyncedAtCrash; kept++) {
          run(new Crash(at, kept, mode));
          crashes.addAndGet((int) world.counters.of("crashes"));
        }
      }
    }

    System.out.println(crashes + " crashes at " + operations + " storage operations");
    assertThat(crashes.get()).isGreaterThan(2 * 3 * (int) operations);
  }

  private static World newWorld() {
    return new World(SmallClusters.three(), new SeededRandom(SEED), new Trace(null));
  }

  private void run(Crash crash) {
    world = newWorld();
    cluster = new Cluster(world);
    LogClients clients = new LogClients(world, "log0", cluster.nodes());
    for (SimulatedNode node : cluster.nodes()) {
      world.watch(node::start);
      node.disk().onWrite(() -> crashIfDue(node, crash));
    }
    clients.start();
    world.queue.at(CUT_OFF_NANOS, this::cutOffLeader);
    world.queue.at(HEALED_NANOS, cluster.network().links()::healAll);
    world.queue.runUntil(END_NANOS);
    try {
      world.check();
      if (!crash.equals(Crash.NONE)) {
        new LivenessCheck(world, cluster, List.of(clients)).run();
        clients.check(cluster.committed("log0"));
      }
      world.check();
    } catch (Violation e) {
      throw new AssertionError(crash.toString(), e);
    }
  }

  private void cutOffLeader() {
    for (SimulatedNode node : cluster.nodes()) {
      ReplicaProcess process = node.process();
      if (process != null && process.leads()) {
        int leader = node.number();
        cluster.network().links().cutWhere((from, to) -> from == leader || to == leader);
        return;
      }
    }
  }

  private void crashIfDue(SimulatedNode node, Crash crash) {
    ReplicaProcess process = node.process();
    if (world.counters.of("disk.writes") != crash.at() || process == null) {
      return;
    }
    world.counters.add("crashes");
    if (crash.mode() != Mode.NODE_AFTER_ITS_SENDS) {
      process.end();
    }
    world.queue.after(
        0,
        () -> {
          unsyncedAtCrash = node.disk().unsynced();
          node.disk().crash(Math.min(unsyncedAtCrash, crash.kept()));
          powerOff(node);
          if (crash.mode() == Mode.ALL_NODES) {
            cluster.nodes().stream().filter(other -> other != node).forEach(this::lose);
          }
        });
  }

  private void lose(SimulatedNode node) {
    node.disk().crash(0);
    powerOff(node);
  }

  private void powerOff(SimulatedNode node) {
    node.crash();
    world.queue.after(5 * MILLI, () -> world.watch(node::start));
  }
}
