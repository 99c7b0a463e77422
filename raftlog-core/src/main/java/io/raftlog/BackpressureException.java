package io.raftlog;

/**
 * A limit was reached, so the call was rejected and had no effect. Retry later, with the same
 * sequence number. {@link Producer#send(byte[])} and {@link RaftLog#whenRoom} do that for you.
 *
 * <p>An append is rejected while too many appends are in flight, or while {@linkplain
 * LogStatus#fullDisks disks are full}. A command is also rejected while the state machine's table
 * of request ids, which deduplicates retries, is full.
 *
 * <p>A read is rejected if {@link LogOptions#maxWaitingReads} reads are already waiting. A read
 * from disk is also rejected if 10,000 disk reads are waiting on this node, counting all logs and
 * calls of {@link RaftLog#offsetAt}.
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
