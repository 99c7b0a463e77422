package io.raftlog.simulation.tables;

import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.Cluster;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.SimulatedNode;
import io.raftlog.simulation.cluster.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Runs a table, a caller of its map, and a candidate for each election in every member's process.
 * Owned by the run's thread.
 */
public final class TableWorkload implements AutoCloseable {
  private static final long SECOND = 1_000_000_000;
  private static final long RECOVERY_NANOS = 120 * SECOND;

  final TableModel model;
  final long maxLeaseNanos;

  private final World world;
  private final Cluster cluster;
  private final long snapshotBytes;
  private final List<TableHost> hosts = new ArrayList<>();
  private final List<Terms> elections =
      Stream.of("importer", "mailer", "a/1").map(Terms::new).toList(); // "a/1" is also a key
  private boolean hasFaults = true;

  /** Creates the workload; nothing happens before {@link #runUntil}. */
  public TableWorkload(World world, Cluster cluster) {
    this.world = world;
    this.cluster = cluster;
    SeededRandom random = world.newRandom();
    maxLeaseNanos = random.between(SECOND, 2 * SECOND);
    snapshotBytes = random.logUniform(1_000, 10_000);
    model = new TableModel(cluster.committed(TableHost.LOG), world.counters);
    world.queue.afterEachEvent(() -> elections.forEach(Terms::check));
    world.trace("settings", TableHost.LOG, maxLeaseNanos, world.settings::toString);
  }

  /** Runs the cluster up to a virtual time, and then ends the workload's own faults. */
  public void runUntil(long nanos) {
    while (world.now() < nanos) {
      step();
    }
    hasFaults = false;
  }

  boolean hasFaults() {
    return hasFaults;
  }

  private void step() {
    hosts.stream().filter(host -> !host.process.isAlive()).forEach(host -> host.threads.unwind());
    hosts.removeIf(host -> !host.process.isAlive());
    for (SimulatedNode node : cluster.nodes()) {
      if (node.process() != null && hosts.stream().noneMatch(host -> host.node == node)) {
        TableHost host = new TableHost(world, node, snapshotBytes);
        hosts.add(host);
        new MapClient(world, this, host).scheduleCall();
        elections.forEach(terms -> new Candidate(world, this, host, terms).start());
      }
    }
    world.queue.runUntil(world.now() + SECOND / 100);
    world.check();
  }

  /**
   * Checks that every election gets a leader in the healed cluster, and again after one leader has
   * been partitioned from the majority permanently.
   */
  public void checkProgress() {
    step();
    checkLeadersAmong(hosts);
    if (hosts.size() < 3) {
      return;
    }
    Terms first = elections.get(0);
    waitFor(
        "Liveness",
        RECOVERY_NANOS,
        () -> cluster.mayLoseAnother() && hosts.stream().anyMatch(first::isLedBy));
    TableHost leader = hosts.stream().filter(first::isLedBy).findFirst().orElseThrow();
    List<TableHost> others = hosts.stream().filter(host -> host != leader).toList();
    others.forEach(
        other -> cluster.network().links().cutBothWays(leader.node.number(), other.node.number()));
    world.counters.add("table.leaders.partitioned");
    checkLeadersAmong(others);
  }

  /**
   * Checks that every election gets a leader among these members within two lease periods. The time
   * starts once all of them have read the map, which proves that a majority is available.
   */
  private void checkLeadersAmong(List<TableHost> members) {
    List<TableHost> unread = new ArrayList<>(members);
    members.forEach(host -> readUntilSuccess(host, unread));
    waitFor("EveryNodeAnswers", RECOVERY_NANOS, unread::isEmpty);
    List<Terms> leaderless = new ArrayList<>(elections);
    waitFor(
        "SomeoneLeads",
        2 * maxLeaseNanos,
        () -> {
          leaderless.removeIf(terms -> members.stream().anyMatch(terms::isLedBy));
          return leaderless.isEmpty();
        });
  }

  private void readUntilSuccess(TableHost host, List<TableHost> unread) {
    if (unread.contains(host)) {
      new MapClient(world, this, host).list("", "", () -> unread.remove(host));
      host.after(SECOND, () -> readUntilSuccess(host, unread));
    }
  }

  private void waitFor(String rule, long nanos, BooleanSupplier condition) {
    long startNanos = world.now();
    while (!condition.getAsBoolean()) {
      Violation.unless(
          world.now() - startNanos < nanos,
          rule,
          () -> "not within " + nanos + " ns after " + startNanos + " ns");
      step();
    }
  }

  /** Ends the real threads of the background jobs. */
  @Override
  public void close() {
    hosts.forEach(host -> host.threads.unwind());
  }
}
