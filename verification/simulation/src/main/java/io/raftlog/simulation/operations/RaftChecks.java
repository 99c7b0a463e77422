package io.raftlog.simulation.operations;

import io.raftlog.internal.replica.Replica;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.LogImage;
import io.raftlog.simulation.cluster.World;
import io.raftlog.spi.StorageWrite;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Checks Raft's invariants on all replicas of one process, including the catalog's replica. The
 * checks draw no random numbers and schedule no events, so they do not affect a seed's run. Owned
 * by the run's thread.
 */
final class RaftChecks {
  private final World world;
  private final Site site;
  private final Map<String, LogImage> durableImages;

  /** The newest replica of each log, by storage id. */
  private final Map<String, CheckedReplica> replicas = new LinkedHashMap<>();

  RaftChecks(World world, Site site, Server server) {
    this.world = world;
    this.site = site;
    this.durableImages = server.durableImages();
  }

  /** Begins to check a replica that has recovered, and has not run yet. */
  void onOpen(Replica replica) {
    String storageId = replica.config().storageId();
    if (site.restoredLogs.contains(storageId)) {
      return;
    }
    LogImage durable = durableImages.computeIfAbsent(storageId, id -> new LogImage());
    CheckedReplica checked = new CheckedReplica(site, replica, new LogImage(durable), durable);
    replicas.put(storageId, checked);
    world.watch(checked::afterStart);
  }

  void afterRound() {
    world.watch(() -> replicas.values().forEach(CheckedReplica::afterWork));
  }

  /** Checks a replica's write, and returns the action to run if that write becomes durable. */
  Runnable onWrite(String storageId, StorageWrite write) {
    if (site.restoredLogs.contains(storageId)) {
      return () -> {};
    }
    try {
      CheckedReplica replica = replicas.get(storageId);
      if (replica == null) {
        throw new Violation("Unexpected", storageId + " is written without a replica: " + write);
      }
      return replica.onWrite(write);
    } catch (Violation e) {
      // Do not rethrow, because the replica would handle the exception as a storage failure.
      world.report(e);
      return () -> {};
    }
  }

  void onDelete(String storageId) {
    replicas.remove(storageId);
    durableImages.remove(storageId);
  }
}
