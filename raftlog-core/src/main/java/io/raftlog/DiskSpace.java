package io.raftlog;

/**
 * The free space on a node's disk, as last measured by its storage.
 *
 * @param level how full the disk is, according to the storage's thresholds
 * @param freeBytes the bytes that the storage can still write
 * @param totalBytes the size of the disk
 */
public record DiskSpace(Level level, long freeBytes, long totalBytes) {
  /** How full a disk is, in ascending order. */
  public enum Level {
    /** There is enough free space. */
    OK,
    /** Free space is low, and an operator should free some. All writes are still accepted. */
    LOW,
    /**
     * Only the storage's reserve of free space is left. While this node is the leader, or is needed
     * for a majority, new appends of records fail with {@link BackpressureException}. Elections,
     * trims, checkpoints, committed offsets and the snapshots of state machines are still written.
     */
    FULL,
    /**
     * The reserve is running out. No more records are replicated to this node, including records in
     * flight, and it rejects local appends and snapshots.
     */
    EXHAUSTED;

    /**
     * Returns whether the free space has dropped to the reserve or below.
     *
     * @return true for {@link #FULL} and {@link #EXHAUSTED}
     */
    public boolean isFull() {
      return this == FULL || this == EXHAUSTED;
    }
  }
}
