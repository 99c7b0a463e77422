package io.raftlog.internal.node;

import io.raftlog.NodeId;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.shared.ReplicaNotice;
import io.raftlog.internal.support.TaskTimer;
import io.raftlog.spi.NodeStorage;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node from bootstrapping logs until the corrupt data that it has set aside is deleted; see
 * {@link NodeStorage#damagedData}. Thread-safe.
 */
final class DamagedData {
  private static final Logger LOG = LoggerFactory.getLogger(Node.class);
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final NodeId self;
  private final NodeStorage storage;

  /** The storage ids of the logs whose bootstrap this node has prevented. */
  private final Set<String> blockedLogs = ConcurrentHashMap.newKeySet();

  private volatile @Nullable String location;
  private volatile Runnable cancelChecks = () -> {};

  DamagedData(NodeId self, NodeStorage storage) {
    this.self = self;
    this.storage = storage;
  }

  /**
   * Looks for damaged data in the storage, which must be open. Blocks.
   *
   * @param requestCheck causes {@link #check} to be called on a thread that may wait for the disk
   */
  void watch(TaskTimer timer, Runnable requestCheck) {
    location = storage.damagedData().orElse(null);
    if (location != null) {
      LOG.warn(
          "node={} keeps damaged data in {}: delete it when this node is ready", self, location);
      cancelChecks = timer.repeat(requestCheck, CHECK_NANOS);
    }
  }

  /** Allows bootstraps again if the data has been deleted. Blocks. */
  void check() {
    try {
      if (location != null && storage.damagedData().isEmpty()) {
        location = null;
        cancelChecks.run();
        LOG.info("node={} can bootstrap logs again, because its damaged data was deleted", self);
      }
    } catch (RuntimeException e) {
      LOG.debug("node={} could not check whether its damaged data still exists", self, e);
    }
  }

  /** Returns why a message of a log's first election must be dropped, or null to deliver it. */
  @Nullable String maybeBlockBootstrap(String storageId) {
    String kept = location;
    if (kept == null) {
      return null;
    }
    blockedLogs.add(storageId);
    return "the peer lacks log \"%s\"; if the log is new, delete %s to bootstrap it"
        .formatted(storageId, kept);
  }

  /** Returns a notice for the members' status if the damaged data blocks this replica's log. */
  Optional<ReplicaNotice> notice(Replica replica) {
    String kept = location;
    if (kept == null
        || !blockedLogs.contains(replica.config().storageId())
        || replica.status().formed()
        || replica.members().hasHeardOfBootstrap()) {
      return Optional.empty();
    }
    return Optional.of(
        ReplicaNotice.blocked(
            replica.config().logId(),
            "keeps damaged data, which prevents a bootstrap; if the log is new, delete " + kept));
  }
}
