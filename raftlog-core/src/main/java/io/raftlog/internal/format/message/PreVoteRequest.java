package io.raftlog.internal.format.message;

import io.raftlog.NodeId;
import java.util.List;

/**
 * Asks whether the receiver would vote for the sender (thesis §9.6). The request does not change
 * the receiver's term or vote.
 *
 * @param term the term in which the sender would be a candidate, one more than its own
 * @param lastIndex the index of the sender's last entry
 * @param lastTerm the term of the sender's last entry
 * @param members the sender's configured members, sorted, if its log is not bootstrapped yet;
 *     otherwise empty
 */
public record PreVoteRequest(long term, long lastIndex, long lastTerm, List<NodeId> members)
    implements RaftMessage {
  @Override
  public Kind kind() {
    return Kind.PRE_VOTE_REQUEST;
  }
}
