package io.raftlog.simulation.operations;

import io.raftlog.NodeId;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.util.List;

/**
 * Randomly crashes, closes and pauses nodes, and cuts links, until {@link Site#isHealed} is set.
 */
final class Outages {
  static final long LONGEST_NANOS = 5 * Site.SECOND;

  private final World world;
  private final Site site;
  private final SeededRandom random;
  private final long meanNanos;

  Outages(World world, Site site) {
    this.world = world;
    this.site = site;
    this.random = world.newRandom();
    this.meanNanos = random.logUniform(Site.SECOND, 20 * Site.SECOND);
  }

  void start() {
    world.queue.after(
        random.exponential(meanNanos),
        () -> {
          List<Server> on = site.where(Server::isOn);
          if (!site.isHealed && !on.isEmpty()) {
            strike(random.pick(on), on, random.logUniform(20 * Site.MILLI, LONGEST_NANOS));
          }
          start();
        });
  }

  private void strike(Server victim, List<Server> on, long nanos) {
    switch (random.nextInt(8)) {
      case 0 -> victim.crash(nanos);
      case 1 -> crashOnStorage(nanos);
      case 2 -> on.forEach(server -> server.crash(random.nextLong(nanos)));
      case 3 -> victim.process().ifPresent(NodeProcess::close);
      case 4 -> victim.process().ifPresent(process -> process.pause(nanos));
      case 5 -> cut(victim.id + " from all", nanos, () -> site.network.isolate(victim.id));
      default -> {
        NodeId other = random.pick(on).id;
        cut(victim.id + " from " + other, nanos, () -> site.network.cut(victim.id, other));
      }
    }
    world.counters.add("fault.outages");
  }

  /** Crashes the next node that opens or deletes logs, or stores the catalog. */
  private void crashOnStorage(long nanos) {
    List<Server> busy =
        site.where(one -> one.process().filter(NodeProcess::isUsingStorage).isPresent());
    if (site.isHealed) {
      return;
    }
    if (busy.isEmpty()) {
      world.queue.after(5 * Site.MILLI, () -> crashOnStorage(nanos));
    } else {
      world.counters.add("fault.crashOnStorage");
      random.pick(busy).crash(nanos);
    }
  }

  private void cut(String what, long nanos, Runnable cut) {
    world.trace("cut", "network", nanos, () -> what + " for " + nanos + " ns");
    cut.run();
    world.queue.after(nanos, site.network::heal);
  }
}
