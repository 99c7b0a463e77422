package io.raftlog.internal.replica.memory;

import io.raftlog.NodeId;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the memory that all logs of a node use together. Each log has limits of its own, but with
 * many logs these add up to more than the heap. Any thread may call this class, except where a
 * method says otherwise.
 */
public final class MemoryBudget {
  /**
   * The caches are sized to hold the in-flight appends of this many nodes. In a larger cluster, the
   * limits of each log apply first.
   */
  private static final int NODES = 4;

  private final CacheBudget newest = new CacheBudget(0, 0);
  private final CacheBudget cold = new CacheBudget(0, 0);
  private final ReadBudget reads;
  private final CheckpointBudget checkpoints = new CheckpointBudget();
  private final Map<NodeId, CheckpointBudget> snapshots = new HashMap<>();

  /**
   * Creates a node's budget.
   *
   * @param inFlightBytes the maximum bytes of appends that were called on this node and have no
   *     outcome yet
   * @param cacheBytes the maximum bytes of cached new entries. Older entries read from storage get
   *     a second budget of the same size
   * @param readBytes the maximum bytes of records kept in memory for readers
   */
  public MemoryBudget(long inFlightBytes, long cacheBytes, long readBytes) {
    this.reads = new ReadBudget(readBytes);
    resize(inFlightBytes, cacheBytes);
  }

  /**
   * Changes the budget. Only one thread at a time may call this. Memory already in use above the
   * new limits is not reclaimed.
   */
  public void resize(long inFlightBytes, long cacheBytes) {
    newest.resize(cacheBytes, saturated(cacheBytes, inFlightBytes));
    cold.resize(cacheBytes, cacheBytes);
  }

  /**
   * The maximum bytes of cached new entries, including those that cannot be evicted yet. Each
   * node's cache receives the in-flight appends of all nodes, so this allows for {@link #NODES}
   * nodes. Does not overflow.
   */
  private static long saturated(long cacheBytes, long inFlightBytes) {
    long max = Long.MAX_VALUE / 2;
    return Math.min(cacheBytes, max) + Math.min(inFlightBytes, max / NODES) * NODES;
  }

  /** Creates a budget without node-wide limits. Each log's own limits still apply. */
  public static MemoryBudget unlimited() {
    return new MemoryBudget(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
  }

  /** Memory for the newest entries. */
  public CacheBudget newest() {
    return newest;
  }

  /** Memory for entries that were read from the storage. */
  public CacheBudget cold() {
    return cold;
  }

  /** Memory for records that are held for readers. */
  public ReadBudget reads() {
    return reads;
  }

  /** Memory for checkpoints that are being encoded or written. */
  public CheckpointBudget checkpoints() {
    return checkpoints;
  }

  /**
   * Memory for the checkpoints that are being sent to one member. Each member has its own budget,
   * so that a slow member delays no other member and no local checkpoint. Loop thread only. The
   * caller must use the budget immediately, because unused budgets are discarded.
   */
  public CheckpointBudget snapshotsFor(NodeId follower) {
    snapshots.values().removeIf(CheckpointBudget::isUnused);
    return snapshots.computeIfAbsent(follower, unused -> new CheckpointBudget());
  }
}
