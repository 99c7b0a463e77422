package io.raftlog;

/**
 * How much room a node's disk had when its storage last measured it.
 *
 * @param level what the free space means; the storage has the thresholds
 * @param freeBytes the bytes that the storage can still write
 * @param totalBytes the size of the disk
 */
public record DiskSpace(Level level, long freeBytes, long totalBytes) {
  /** How full a disk is, in ascending order. */
  public enum Level {
    /** There is enough room. */
    OK,
    /** An operator should make room. Nothing is refused yet. */
    LOW,
    /**
     * Only a reserve is left. While this node leads, or a majority needs it, new appends of records
     * fail with {@link BackpressureException}. Elections, trims, checkpoints, the positions of
     * subscriptions and the snapshots of state machines are still written.
     */
    FULL,
    /**
     * The reserve is running out. This node gets no more records, not even those in flight, and
     * refuses the appends and snapshots that are called on it.
     */
    EXHAUSTED;

    /**
     * Whether at most the reserve is left.
     *
     * @return true for {@link #FULL} and {@link #EXHAUSTED}
     */
    public boolean isFull() {
      return this == FULL || this == EXHAUSTED;
    }
  }
}
