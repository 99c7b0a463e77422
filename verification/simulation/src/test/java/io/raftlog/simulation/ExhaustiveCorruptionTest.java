package io.raftlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.simulation.clients.LogClients;
import io.raftlog.simulation.clients.ReadBack;
import io.raftlog.simulation.cluster.Cluster;
import io.raftlog.simulation.cluster.ReplicaProcess;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.SimulatedNode;
import io.raftlog.simulation.cluster.Trace;
import io.raftlog.simulation.cluster.World;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tries the 4,096 ways to corrupt the copies of four entries on three nodes. A corrupt record must
 * never be served, and no record may be lost silently.
 *
 * <p>The entries follow the last checkpoint, so a replica needs them to start, and refuses to start
 * if one is corrupt. The cluster therefore recovers only if two nodes are intact. {@code
 * DamagedEntryTest} covers the repair of older entries from other members.
 */
@Tag("long")
class ExhaustiveCorruptionTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int ENTRIES = 4;
  private static final int NODES = 3;
  private static final int RECOVERABLE = 2_401;

  /** Either all nodes are intact, or one of the three has any of 15 corruption patterns. */
  private static final int WITH_TWO_INTACT_NODES = 1 + 3 * 15;

  @Test
  void shouldNeverServeACorruptedEntryNorLoseOneSilently() {
    int everyEntryIntactSomewhere = 0;
    int recovered = 0;
    for (int damage = 0; damage < 1 << (ENTRIES * NODES); damage++) {
      everyEntryIntactSomewhere += isIntactSomewhere(damage) ? 1 : 0;
      boolean recovers = recovers(damage);
      recovered += recovers ? 1 : 0;
      assertThat(recovers).as("%s", Integer.toBinaryString(damage)).isEqualTo(intact(damage) >= 2);
    }

    System.out.println(
        recovered + " of " + everyEntryIntactSomewhere + " recoverable combinations recover");
    assertThat(everyEntryIntactSomewhere).isEqualTo(RECOVERABLE);
    assertThat(recovered).isEqualTo(WITH_TWO_INTACT_NODES);
  }

  private static boolean isDamaged(int damage, int node, int entry) {
    return (damage >> (node * ENTRIES + entry) & 1) != 0;
  }

  private static boolean isIntactSomewhere(int damage) {
    for (int entry = 0; entry < ENTRIES; entry++) {
      boolean lost = true;
      for (int node = 0; node < NODES; node++) {
        lost &= isDamaged(damage, node, entry);
      }
      if (lost) {
        return false;
      }
    }
    return true;
  }

  private static int intact(int damage) {
    int intact = 0;
    for (int node = 0; node < NODES; node++) {
      intact += (damage >> (node * ENTRIES) & ((1 << ENTRIES) - 1)) == 0 ? 1 : 0;
    }
    return intact;
  }

  /**
   * Restarts all nodes with the given corruption, and returns whether they elect a leader. If they
   * do, checks that every running node serves all records.
   */
  private static boolean recovers(int damage) {
    World world = new World(SmallClusters.three(), new SeededRandom(damage), new Trace(null));
    Cluster cluster = new Cluster(world);
    LogClients clients = new LogClients(world, "log0", cluster.nodes());
    cluster.nodes().forEach(SimulatedNode::start);
    // The first of the four entries bootstraps the log.
    runUntilCommitted(world, cluster, 1);
    for (int i = 1; i < ENTRIES; i++) {
      clients.appendOne("p" + i);
      runUntilCommitted(world, cluster, i + 1);
    }
    world.queue.runUntil(world.now() + SECOND / 10);
    world.check();
    cluster.nodes().forEach(SimulatedNode::crash);
    for (SimulatedNode node : cluster.nodes()) {
      damage(node, damage);
      node.start();
    }
    world.queue.runUntil(world.now() + SECOND / 2);
    List<ReplicaProcess> running = running(cluster);
    running.forEach(process -> new ReadBack(world, clients, process).read());
    world.queue.runUntil(world.now() + SECOND / 10);
    world.check();
    clients.check(cluster.committed("log0"));
    boolean leads = running.stream().anyMatch(ReplicaProcess::leads);
    long served = world.counters.of("client.reads.records");
    assertThat(served).isLessThanOrEqualTo((long) (ENTRIES - 1) * running.size());
    if (leads) {
      assertThat(served).isEqualTo((long) (ENTRIES - 1) * running.size());
    }
    return leads;
  }

  private static void runUntilCommitted(World world, Cluster cluster, long index) {
    while (cluster.committed("log0").lastIndex() < index) {
      world.queue.runUntil(world.now() + SECOND / 1_000);
      world.check();
    }
    assertThat(cluster.committed("log0").lastIndex()).isEqualTo(index);
  }

  private static void damage(SimulatedNode node, int damage) {
    assertThat(node.disk().durable("log0").lastIndex()).isEqualTo(ENTRIES);
    for (int entry = 0; entry < ENTRIES; entry++) {
      if (isDamaged(damage, node.number(), entry)) {
        node.disk().flipBit("log0", entry + 1);
      }
    }
  }

  private static List<ReplicaProcess> running(Cluster cluster) {
    return cluster.nodes().stream().map(SimulatedNode::process).filter(Objects::nonNull).toList();
  }
}
