package io.raftlog.internal.replica.memory;

import io.raftlog.LogOptions;

/**
 * Detects whether readers use a log's cached entries, so that an unused cache can stay small. A
 * full cache is costly under load: the garbage collector copies it at each young collection, and G1
 * reacts by growing the heap.
 *
 * <p>Time is measured in <i>turns</i>. A turn ends when the node's logs have added enough bytes to
 * replace the cache's whole contents. After the first two turns, the cache keeps only its newest
 * entries, until a reader has a cache miss. Owned by the loop thread, except {@link #missed}.
 *
 * <p>A shrunken cache still keeps the entries that a follower needs, and a {@code cacheBytes} above
 * the default is always used in full. Buffers cannot be pooled instead: the application's records
 * are views of the entries, so raftlog cannot know when a buffer is free.
 */
public final class CacheDemand {
  /**
   * Even without demand, an entry stays cached until the node's logs have added this many bytes
   * after it.
   */
  private static final long MIN_BYTES = 2L << 20;

  private static final int TURNS_AFTER_START = 2;
  private static final int TURNS_AFTER_MISS = 32;

  private final long turnBytes;
  private final CacheBudget budget;

  /**
   * The value of {@link CacheBudget#now} when the current turn began. {@link #turnOffset} is the
   * first offset added in that turn.
   */
  private long turnAge;

  private long turnOffset;

  /**
   * The first offset of the previous turn. A miss before it is ignored, since a full cache would
   * have missed too.
   */
  private volatile long reachableOffset;

  /** The cache may use its full capacity until {@link CacheBudget#now} reaches this value. */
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

  /** Records a cache miss. Any thread may call this. */
  public void missed(long offset) {
    if (offset >= reachableOffset) {
      wantedUntilAge = Math.max(wantedUntilAge, budget.now() + TURNS_AFTER_MISS * turnBytes);
    }
  }

  /**
   * Whether an entry is worth caching for readers. {@code age} is the value that {@link
   * CacheBudget#add} returned for the entry.
   */
  public boolean wants(long age) {
    return budget.now() - age < MIN_BYTES || budget.now() < wantedUntilAge;
  }
}
