package io.raftlog.internal.node;

import io.raftlog.internal.events.MemberEvents;
import io.raftlog.internal.replica.port.ReplicaConfig;

/**
 * The sizes that an application cannot configure. The simulator shrinks them, so that its short
 * logs also reach evictions, checkpoints and snapshots.
 *
 * @param heapBytes the heap from which the node's memory budgets are derived
 * @param maxCacheBytes the upper limit on a log's {@code cacheBytes} option
 * @param checkpointBytes the bytes of entries between two checkpoints of a log's metadata
 * @param minCompressedBytes the minimum size of an entry to compress
 * @param recentKeys how many keys a leader remembers for conditional appends
 * @param indexPageRecords how many records a key index adds in one write
 * @param maxCatalogSnapshotBytes the upper limit on the bytes between two snapshots of the catalog
 */
public record NodeSizes(
    long heapBytes,
    long maxCacheBytes,
    long checkpointBytes,
    int minCompressedBytes,
    int recentKeys,
    int indexPageRecords,
    long maxCatalogSnapshotBytes) {
  /**
   * The checkpoint interval in production, and so about the most that a restart replays: 32 MiB,
   * which takes well under a second. With many producers, the interval grows to twelve times the
   * size of the producer and subscription tables.
   */
  private static final long CHECKPOINT_BYTES = 32L << 20;

  static NodeSizes forProduction(long heapBytes) {
    return new NodeSizes(
        heapBytes,
        Long.MAX_VALUE,
        CHECKPOINT_BYTES,
        ReplicaConfig.MIN_COMPRESSED_BYTES,
        ReplicaConfig.RECENT_KEYS,
        MemberEvents.INDEX_PAGE_RECORDS,
        Long.MAX_VALUE);
  }
}
