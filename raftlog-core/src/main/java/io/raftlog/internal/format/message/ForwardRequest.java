package io.raftlog.internal.format.message;

/**
 * Forwards appends to the leader from the node on which they were called. The encoded appends
 * travel in the frame's body, as an entry whose header is still empty.
 *
 * @param term the term of the leader that the appends are meant for; a leader of any other term
 *     rejects them
 * @param session identifies the sender's process; increases each time the sender restarts
 * @param forwardId grows with every request of the session; a leader acts on each at most once, in
 *     order
 * @param appliedIndex the last index that the sender has applied; the sender knows which of its
 *     appends are in the log up to this index
 */
public record ForwardRequest(long term, long session, long forwardId, long appliedIndex)
    implements RaftMessage {
  @Override
  public Kind kind() {
    return Kind.FORWARD_REQUEST;
  }
}
