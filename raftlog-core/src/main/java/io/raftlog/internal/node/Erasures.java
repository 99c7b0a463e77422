package io.raftlog.internal.node;

import io.raftlog.Consistency;
import io.raftlog.internal.cluster.LogCalls;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.support.Futures;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageException;
import java.util.concurrent.CompletableFuture;

/**
 * Erases deleted records from this node's files. Any thread may call this class. A call has the
 * following steps, of which only the last has no time limit.
 *
 * <ol>
 *   <li>Catch up with a leader. This node then knows of every earlier trim or deletion, and has
 *       truncated the uncommitted entries of earlier leaders.
 *   <li>Wait until the storage has durably removed the entries.
 *   <li>Let the storage erase everything that was removed.
 * </ol>
 */
record Erasures(LocalLogs logs, LogCalls catalog, NodeStorage storage, NodeRuntime runtime) {
  CompletableFuture<Void> eraseTrimmed(String logId, long beforeOffset) {
    LocalLog log = logs.require(logId);
    return eraseAfter(
        log.api
            .endOffset(Consistency.LINEARIZABLE)
            .thenCompose(
                end ->
                    log.replica
                        .trims()
                        .deletions()
                        .await(beforeOffset, runtime.timer().nowNanos())));
  }

  CompletableFuture<Void> eraseDeletedLogs() {
    return eraseAfter(catalog.awaitDeletions());
  }

  private CompletableFuture<Void> eraseAfter(CompletableFuture<?> removal) {
    return Futures.unwrapped(
        removal
            .thenCompose(removed -> storage.eraseRemoved())
            .exceptionallyCompose(
                thrown -> CompletableFuture.failedFuture(repairIfCorrupt(Futures.cause(thrown)))),
        runtime.callbacks());
  }

  /**
   * Starts a check of all logs if a corrupt entry has stopped the erasure, and returns the failure
   * to report. The logs share files, so the entry can belong to any log, even to the catalog's.
   */
  private Throwable repairIfCorrupt(Throwable failure) {
    if (!(failure instanceof StorageException cause) || !cause.isCorruption()) {
      return failure;
    }
    logs.replicas().forEach(Replica::checkEntries);
    return StorageException.corrupted(
        "%s. This node is now checking its logs, and repairing them from the other members; retry when it has logged the result"
            .formatted(cause.getMessage()),
        cause);
  }
}
