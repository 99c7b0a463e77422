package io.raftlog;

/**
 * Thrown when the requested record was trimmed. The first retained record is at {@link
 * #startOffset}.
 */
public final class OffsetTrimmedException extends RaftLogException {
  private static final long serialVersionUID = 1;

  private final long requestedOffset;
  private final long startOffset;

  /**
   * Creates the exception.
   *
   * @param requestedOffset the requested offset
   * @param startOffset the first retained offset
   */
  public OffsetTrimmedException(long requestedOffset, long startOffset) {
    super(
        "offset " + requestedOffset + " was trimmed: the first retained offset is " + startOffset,
        null);
    this.requestedOffset = requestedOffset;
    this.startOffset = startOffset;
  }

  private OffsetTrimmedException(OffsetTrimmedException original) {
    super(original);
    this.requestedOffset = original.requestedOffset;
    this.startOffset = original.startOffset;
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

  @Override
  public Fate fate() {
    return Fate.NOT_APPENDED;
  }

  @Override
  RaftLogException rethrown() {
    return new OffsetTrimmedException(this);
  }
}
