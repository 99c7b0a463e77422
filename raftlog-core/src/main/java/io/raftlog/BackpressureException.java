package io.raftlog;

/**
 * Too much is in flight on this node, so the call was refused at once and nothing was appended.
 * Retry the same sequence when earlier appends have completed.
 *
 * <p>An append of records is also refused while disks are full, see {@link LogStatus#fullDisks}.
 * Retry the same sequence when there is room.
 *
 * <p>A read fails with this exception when {@link LogOptions#maxWaitingReads} reads already wait. A
 * read that needs the disk also fails when 10,000 already wait for this node's disk, counting those
 * of all its logs and calls of {@link RaftLog#offsetAt}. Read again when some have completed.
 */
public final class BackpressureException extends RaftLogException {
  private static final long serialVersionUID = 1;

  /**
   * Creates the exception.
   *
   * @param message what happened, with the values, and what to do
   */
  public BackpressureException(String message) {
    super(message, null);
  }

  private BackpressureException(BackpressureException original) {
    super(original);
  }

  @Override
  public Fate fate() {
    return Fate.NOT_APPENDED;
  }

  @Override
  RaftLogException rethrown() {
    return new BackpressureException(this);
  }
}
