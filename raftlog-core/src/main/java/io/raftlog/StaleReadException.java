package io.raftlog;

/**
 * Thrown when this node did not catch up in time to satisfy {@link ReadOptions#withAtLeast} or
 * {@link ReadOptions#withMaxStaleness}, or to check an offset beyond its own end with a leader. The
 * node is partitioned or lagging; the log is intact. Retry later, or read on another node.
 */
public final class StaleReadException extends RaftLogException {
  private static final long serialVersionUID = 1;

  /** The end of what this node knew to be committed, exclusive. */
  private final long endOffset;

  /**
   * Creates the exception.
   *
   * @param message what happened, with the values, and what to do
   * @param endOffset the end of what this node knew to be committed, exclusive
   */
  public StaleReadException(String message, long endOffset) {
    super(message, null);
    this.endOffset = endOffset;
  }

  private StaleReadException(StaleReadException original) {
    super(original);
    this.endOffset = original.endOffset;
  }

  /**
   * Returns the end offset of the records that this node knew to be committed.
   *
   * @return the end, exclusive
   */
  public long endOffset() {
    return endOffset;
  }

  @Override
  public Fate fate() {
    return Fate.NOT_APPENDED;
  }

  @Override
  RaftLogException rethrown() {
    return new StaleReadException(this);
  }
}
