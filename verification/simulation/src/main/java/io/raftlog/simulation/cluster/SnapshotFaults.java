package io.raftlog.simulation.cluster;

import io.raftlog.NodeId;
import io.raftlog.internal.format.message.Envelope;

/**
 * Makes nodes lag until the entries that they need have been trimmed, and then disrupts the
 * resulting snapshot transfers.
 */
final class SnapshotFaults {
  private final World world;
  private final Cluster cluster;
  private final Faults faults;
  private final SeededRandom random;
  private final long timeoutNanos;

  SnapshotFaults(World world, Cluster cluster, Faults faults) {
    this.world = world;
    this.cluster = cluster;
    this.faults = faults;
    this.random = world.randomAside(3);
    this.timeoutNanos = world.settings.replica().electionTimeoutNanos();
  }

  void start() {
    world.onSnapshot(this::crashInTransfer);
    boolean trims = !world.settings.trims().equals(TrimSettings.NEVER);
    if (trims && cluster.nodes().size() >= 3 && random.chance(0.6)) {
      faults.unlessEnded(5 * timeoutNanos, this::leaveBehind);
    }
  }

  /** Partitions a node for longer than a leader keeps entries. Its own appends may still arrive. */
  private void leaveBehind() {
    int node = random.nextInt(cluster.nodes().size());
    boolean isHeard = random.chance(0.5);
    long nanos = timeoutNanos * random.between(3, 8);
    Links links = cluster.network().links();
    world.trace("behind", "n" + (node + 1), nanos, () -> isHeard ? "deaf" : "cut off");
    links.cutWhere((from, to) -> to == node || (from == node && !isHeard));
    faults.unlessEnded(nanos, links::healAll);
    faults.unlessEnded(nanos + random.exponential(5 * timeoutNanos), this::leaveBehind);
  }

  /** May crash the receiver or the sender, while a snapshot or its entries are on the way. */
  private void crashInTransfer(Envelope firstPart) {
    if (random.chance(0.3)) {
      NodeId id = random.chance(0.7) ? firstPart.to() : firstPart.from();
      long delay = random.logUniform(timeoutNanos / 500, timeoutNanos);
      faults.unlessEnded(delay, () -> faults.crash(faults.node(id.value())));
    }
  }
}
