package io.raftlog.internal.format.message;

/**
 * Answers a read index request, after a quorum confirmed that the sender leads.
 *
 * @param term the leader's term
 * @param session the request's session
 * @param readId the request's id for the read
 * @param readIndex the index that must be applied before the read; 0 if the sender does not lead,
 *     so that the read must be requested again
 * @param clockMillis the timestamp that the sender would give to an entry now; 0 if unknown
 */
public record ReadIndexResponse(
    long term, long session, long readId, long readIndex, long clockMillis) implements RaftMessage {
  @Override
  public Kind kind() {
    return Kind.READ_INDEX_RESPONSE;
  }
}
