package io.raftlog.internal.raft;

import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.message.RaftMessage;
import io.raftlog.internal.raft.Effects.Notice;

/**
 * Recognizes that this replica's storage is an <i>older copy</i> of itself, such as a restored
 * volume snapshot. An older copy may have forgotten entries that only an absent voter still has, so
 * its votes are {@linkplain VoteTally weak}. Owned by the loop thread.
 *
 * <ol>
 *   <li>The leader announces the highest committed index that all voters have stored. Each replica
 *       saves that index with its next write.
 *   <li>A candidate sends the index with its pre-vote and vote requests.
 *   <li>A voter whose log ends below the index is an older copy, and says so in its responses until
 *       it has caught up or restarts. A voter that is merely behind has the index.
 * </ol>
 *
 * <p>The voter compares, not the candidate, because a delayed response would show the candidate a
 * log that has grown since.
 *
 * <p>If the candidate compared, two older copies would also not learn that they must not elect each
 * other.
 *
 * <p>An older copy does not stop, because a cluster must still start from snapshots of all its
 * members. The voter does not compare its log with the commit index, because a member that is only
 * behind must still complete a majority.
 */
final class OlderCopyCheck {
  private final RaftState state;

  /** A committed index that all voters of the membership at that index have stored, or 0. */
  private long storedByAll;

  /** An index that this storage once had and was found to lack; 0 unless it is an older copy. */
  private long lostIndex;

  OlderCopyCheck(RaftState state, long storedByAll) {
    this.state = state;
    this.storedByAll = storedByAll;
  }

  long storedByAll() {
    return storedByAll;
  }

  boolean isOlderCopy() {
    return lostIndex > 0;
  }

  /** Whether a response to a pre-vote or vote request comes from an older copy. */
  static boolean isFromOlderCopy(Envelope response) {
    return response.storedIndex() > 0;
  }

  /** The {@link Envelope#storedIndex} of an outgoing message. */
  long indexFor(RaftMessage.Kind kind) {
    return switch (kind) {
      case APPEND_REQUEST -> storedByAll;
      // A voter that joined with a later membership may never have had the index.
      case PRE_VOTE_REQUEST, VOTE_REQUEST ->
          storedByAll >= state.log.membershipIndex() ? storedByAll : 0;
      case PRE_VOTE_RESPONSE, VOTE_RESPONSE -> lostIndex;
      default -> 0;
    };
  }

  void onStoredByAll(long index) {
    storedByAll = Math.max(storedByAll, index);
  }

  /** Compares this replica's log with the index in a pre-vote or vote request. */
  void onCandidateRequest(Envelope request) {
    if (state.cluster.recognises(request) && state.log.lastIndex() < request.storedIndex()) {
      lostIndex = request.storedIndex();
      state.outbox.notice(Notice.Kind.OLDER_COPY, state.config.self());
    }
  }

  /** Handles an append request that matches this replica's log up to {@code verifiedIndex}. */
  void onAppended(Envelope envelope, AppendRequest request, long verifiedIndex) {
    if (envelope.storedIndex() <= state.commitIndex()) {
      onStoredByAll(envelope.storedIndex());
    }
    // Every entry that an earlier leader committed precedes the entries of this leader's term. Do
    // not wait for lostIndex, which may come from a history that the cluster has abandoned.
    if (isOlderCopy()
        && verifiedIndex >= request.commitIndex()
        && state.log.termAt(verifiedIndex) == request.term()) {
      lostIndex = 0;
    }
  }

  /** A leader's log is complete by definition, so the leader has nothing to catch up with. */
  void onElected() {
    lostIndex = 0;
  }
}
