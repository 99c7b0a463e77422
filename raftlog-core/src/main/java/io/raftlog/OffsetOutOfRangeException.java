package io.raftlog;

/**
 * Thrown when the requested offset is beyond the end of the log, as confirmed by a leader. A node
 * that merely lags never causes this exception: it catches up first, or fails the read with {@link
 * StaleReadException}.
 */
public final class OffsetOutOfRangeException extends RaftLogException {
  private static final long serialVersionUID = 1;

  private final long requestedOffset;
  private final long startOffset;
  private final long endOffset;

  /**
   * Creates the exception.
   *
   * @param requestedOffset the requested offset
   * @param startOffset the first retained offset
   * @param endOffset the end, exclusive
   */
  public OffsetOutOfRangeException(long requestedOffset, long startOffset, long endOffset) {
    super(
        "offset "
            + requestedOffset
            + " is beyond the end: this node has offsets from "
            + startOffset
            + " to "
            + endOffset
            + " (exclusive)",
        null);
    this.requestedOffset = requestedOffset;
    this.startOffset = startOffset;
    this.endOffset = endOffset;
  }

  private OffsetOutOfRangeException(OffsetOutOfRangeException original) {
    super(original);
    this.requestedOffset = original.requestedOffset;
    this.startOffset = original.startOffset;
    this.endOffset = original.endOffset;
  }

  /**
   * Returns the requested offset.
   *
   * @return the requested offset
   */
  public long requestedOffset() {
    return requestedOffset;
  }

  /**
   * Returns the first retained offset.
   *
   * @return the start, inclusive
   */
  public long startOffset() {
    return startOffset;
  }

  /**
   * Returns the end offset of the records that this node knows to be committed.
   *
   * @return the end, exclusive; a read at exactly this offset returns no records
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
    return new OffsetOutOfRangeException(this);
  }
}
