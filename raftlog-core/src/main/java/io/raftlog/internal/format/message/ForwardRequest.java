package io.raftlog.internal.format.message;

/**
 * Forwards appends to the leader from the node on which they were called. Their runs travel in the
 * frame's body, as an entry whose header is still empty.
 *
 * @param term the term of the leader that should append them; no other leader may
 * @param session grows with every start of the sender
 * @param forwardId grows with every request of the session; a leader acts on each at most once, in
 *     order
 * @param appliedIndex the last index that the sender has applied; up to there it knows which of its
 *     appends are in the log
 */
public record ForwardRequest(long term, long session, long forwardId, long appliedIndex)
    implements RaftMessage {
  @Override
  public Kind kind() {
    return Kind.FORWARD_REQUEST;
  }
}
