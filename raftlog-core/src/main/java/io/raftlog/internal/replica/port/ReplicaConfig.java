package io.raftlog.internal.replica.port;

import io.raftlog.Compression;
import io.raftlog.Retention;
import io.raftlog.internal.core.state.CoreConfig;

/**
 * The settings of one log's replica.
 *
 * @param logId the name that users see
 * @param storageId the name in the storage and on the wire
 * @param session number of this start of the node, higher than that of earlier starts and not
 *     negative; distinguishes its forward requests from theirs
 * @param appendTimeoutNanos how long an append may be without an outcome
 * @param maxBatchBytes most bytes of one entry
 * @param maxInFlightBytes most bytes of appends called on this node and without an outcome
 * @param maxInFlightAppends most appends called on this node and without an outcome
 * @param maxWaitingReads most reads called on this node and waiting
 * @param cacheBytes most bytes of durable entries kept in memory, newest first
 * @param checkpointBytes bytes of applied entries between two checkpoints of the tables; more when
 *     the tables are large
 * @param retention what the log keeps while this replica leads, unless the log itself has a
 *     retention
 * @param compression whether this replica compresses new entries while it leads
 * @param minCompressedBytes shorter entries stay plain
 */
public record ReplicaConfig(
    String logId,
    String storageId,
    CoreConfig core,
    long session,
    long appendTimeoutNanos,
    int maxBatchBytes,
    long maxInFlightBytes,
    int maxInFlightAppends,
    int maxWaitingReads,
    long cacheBytes,
    long checkpointBytes,
    Retention retention,
    Compression compression,
    int minCompressedBytes) {
  /**
   * The shortest entry that a node compresses: 4 KiB. A disk writes no less, and a single small
   * append costs no more than without compression.
   */
  public static final int MIN_COMPRESSED_BYTES = 4 << 10;

  /**
   * Bytes of messages, and the same again of this node's appends, that one round of the loop takes
   * before it sends heartbeats: 4 MiB. That is milliseconds of work, or tens of them on a slow
   * machine.
   */
  public static final long MAX_ROUND_BYTES = 4 << 20;

  /** Begins the storage ids of the logs that do not come from the node's builder. */
  public static final String RESERVED_PREFIX = "_raftlog.";

  /** Whether this is a log of the application, rather than the catalog's. */
  public boolean isOfUser() {
    return !logId.startsWith(RESERVED_PREFIX);
  }
}
