package io.raftlog.internal.format.message;

import io.raftlog.Retention;
import org.jspecify.annotations.Nullable;

/**
 * Answers append requests.
 *
 * @param term the sender's term
 * @param requestId the highest request id that the sender has seen in this term
 * @param success false when the entry before the request's entries did not match
 * @param matchIndex on success, the last index up to which the sender's log matches the leader's
 *     and is durable
 * @param rejectedIndex on failure the request's prevIndex, else 0
 * @param conflictIndex on failure, the lower of prevIndex and the sender's last index
 * @param conflictTerm on failure the term of the sender's entry at conflictIndex; 0 for none
 * @param conflictFirstIndex on failure, the sender's first index with conflictTerm
 * @param wantsCommit whether an append or a read on the sender's node waits for a commit, so that
 *     the leader should report commits immediately
 * @param isDeferrable whether this responds to a deferrable request, and has no new information
 *     either
 * @param isReluctant on success, whether the sender should lead only when no other node can
 * @param retention the retention that the sender's options set explicitly, or null
 * @param isUndeclared whether the sender runs the log only because other members declare it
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
    boolean isReluctant,
    @Nullable Retention retention,
    boolean isUndeclared)
    implements RaftMessage {

  /** Creates a response with {@code isReluctant} set to false, and without a retention. */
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
        false,
        null,
        false);
  }

  /**
   * Creates a successful response: the sender has durably stored the leader's log up to {@code
   * index}.
   */
  public static AppendResponse matched(
      long term,
      long requestId,
      long index,
      boolean wantsCommit,
      boolean isIdle,
      boolean isReluctant) {
    return new AppendResponse(
        term,
        requestId,
        true,
        index,
        0,
        0,
        0,
        0,
        wantsCommit,
        isIdle && !wantsCommit,
        isReluctant,
        null,
        false);
  }

  /**
   * Creates a rejection of a request of the current term, because the entry at its prevIndex does
   * not match.
   */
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

  /** Creates a rejection of a request from an earlier term. */
  public static AppendResponse newerTerm(long term, boolean wantsCommit) {
    return new AppendResponse(term, 0, false, 0, 0, 0, 0, 0, wantsCommit, false);
  }

  /** Returns a copy with the sender's report of its retention. */
  public AppendResponse with(@Nullable Retention declared, boolean isLogUndeclared) {
    return new AppendResponse(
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
        isReluctant,
        declared,
        isLogUndeclared);
  }

  @Override
  public Kind kind() {
    return Kind.APPEND_RESPONSE;
  }
}
