package io.raftlog.internal.raft;

/**
 * Thrown when the storage lacks entries that this replica has acknowledged, for instance because an
 * older copy of the storage was restored. The replica must not vote any more.
 */
public final class ForgottenEntriesException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  private final long indexBeyondEnd;

  ForgottenEntriesException(long acknowledgedIndex, long term, RaftState state) {
    super(
        "this node has acknowledged the log up to entry "
            + acknowledgedIndex
            + " in term "
            + term
            + ", but its storage is of term "
            + state.term()
            + " and has entries up to "
            + state.log.lastIndex()
            + ": it is an older copy, or it has lost durable writes. Start this node with an empty"
            + " storage; the others bring it up to date");
    this.indexBeyondEnd = Math.max(acknowledgedIndex, state.log.lastIndex() + 1);
  }

  /**
   * Returns an index that is after the end of the stored log, and at least the last acknowledged
   * index. Storing it as the commit index marks the storage as outdated.
   */
  public long indexBeyondEnd() {
    return indexBeyondEnd;
  }
}
