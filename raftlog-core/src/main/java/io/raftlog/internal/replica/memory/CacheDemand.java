package io.raftlog.internal.replica.memory;

import io.raftlog.LogOptions;

/**
 * Detects whether readers use a log's cached entries. Under load the garbage collector copies a
 * full cache at each young collection, and G1 reacts by growing the heap. So after two
 * <i>turns</i>, each of which replaces the cache's whole contents, a cache keeps only its newest
 * entries until a reader has a cache miss. Owned by the loop thread, except {@link #missed}.
 */
public final class CacheDemand {
  /** An entry is kept for readers until the node's logs have grown by this much after it. */
  private static final long MIN_BYTES = 2L << 20;

  private static final int TURNS_AFTER_START = 2;
  private static final int TURNS_AFTER_MISS = 32;

  private final long turnBytes;
  private final CacheBudget budget;

  /**
   * When the current turn began, as an age in the {@link CacheBudget}, and the turn's first offset.
   */
  private long turnAge;

  private long turnOffset;

  /**
   * The first offset of the previous turn. A miss before it is ignored, since a full cache would
   * have missed too.
   */
  private volatile long reachableOffset;

  /** The age until which the cache keeps all that fits. */
  private volatile long wantedUntilAge;

  public CacheDemand(long capacityBytes, CacheBudget budget) {
    this.turnBytes = Math.min(capacityBytes, LogOptions.DEFAULT_CACHE_BYTES);
    this.budget = budget;
    this.turnAge = budget.now();
    boolean isEnlarged = capacityBytes > LogOptions.DEFAULT_CACHE_BYTES;
    this.wantedUntilAge = isEnlarged ? Long.MAX_VALUE : turnAge + TURNS_AFTER_START * turnBytes;
  }

  public void added(long firstOffset) {
    if (budget.now() - turnAge >= turnBytes) {
      turnAge = budget.now();
      reachableOffset = turnOffset;
      turnOffset = firstOffset;
    }
  }

  /** Records a cache miss. Any thread. */
  public void missed(long offset) {
    if (offset >= reachableOffset) {
      wantedUntilAge = Math.max(wantedUntilAge, budget.now() + TURNS_AFTER_MISS * turnBytes);
    }
  }

  /** Whether a reader is expected for an entry of this age. */
  public boolean wants(long age) {
    return budget.now() - age < MIN_BYTES || budget.now() < wantedUntilAge;
  }
}
