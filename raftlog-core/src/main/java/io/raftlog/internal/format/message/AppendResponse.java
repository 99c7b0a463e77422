package io.raftlog.internal.format.message;

/**
 * Answers append requests.
 *
 * @param term the sender's term
 * @param requestId the highest request id that the sender has seen in this term
 * @param success false when the entry before the request's entries did not match
 * @param matchIndex on success, the last index up to which the sender's log matches the leader's
 *     and is durable
 * @param rejectedIndex on failure the request's prevIndex, else 0
 * @param conflictIndex on failure prevIndex, or the sender's last index if that is before
 * @param conflictTerm on failure the term of the sender's entry at conflictIndex; 0 for none
 * @param conflictFirstIndex on failure the first index that the sender has of conflictTerm
 * @param wantsCommit whether an append or a read on the sender's node waits for a commit, so that
 *     the leader should report commits at once
 * @param isDeferrable whether it answers a deferrable request and has no news either
 * @param isReluctant on success, whether the sender leads only if it must
 */
public record AppendResponse(
    long term,
    long requestId,
    boolean success,
    long matchIndex,
    long rejectedIndex,
    long conflictIndex,
    long conflictTerm,
    long conflictFirstIndex,
    boolean wantsCommit,
    boolean isDeferrable,
    boolean isReluctant)
    implements RaftMessage {

  /** A response that does not say that its sender is reluctant. */
  public AppendResponse(
      long term,
      long requestId,
      boolean success,
      long matchIndex,
      long rejectedIndex,
      long conflictIndex,
      long conflictTerm,
      long conflictFirstIndex,
      boolean wantsCommit,
      boolean isDeferrable) {
    this(
        term,
        requestId,
        success,
        matchIndex,
        rejectedIndex,
        conflictIndex,
        conflictTerm,
        conflictFirstIndex,
        wantsCommit,
        isDeferrable,
        false);
  }

  /** The sender has the leader's log up to an index, durably. */
  public static AppendResponse matched(
      long term,
      long requestId,
      long index,
      boolean wantsCommit,
      boolean isIdle,
      boolean isReluctant) {
    return new AppendResponse(
        term, requestId, true, index, 0, 0, 0, 0, wantsCommit, isIdle && !wantsCommit, isReluctant);
  }

  /** The sender lacks the entry before those of a request of its own term. */
  public static AppendResponse conflict(
      AppendRequest to, long index, long term, long first, boolean wantsCommit) {
    return new AppendResponse(
        to.term(),
        to.requestId(),
        false,
        0,
        to.prevIndex(),
        index,
        term,
        first,
        wantsCommit,
        false);
  }

  /** The sender is in a later term than the request. */
  public static AppendResponse newerTerm(long term, boolean wantsCommit) {
    return new AppendResponse(term, 0, false, 0, 0, 0, 0, 0, wantsCommit, false);
  }

  @Override
  public Kind kind() {
    return Kind.APPEND_RESPONSE;
  }
}
