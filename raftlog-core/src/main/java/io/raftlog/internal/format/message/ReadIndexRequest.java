package io.raftlog.internal.format.message;

/**
 * Asks the leader for the index that must be applied before a linearizable read (thesis §6.4).
 *
 * @param term the leader's term as the sender knows it
 * @param session identifies the sender's process; increases each time the sender restarts
 * @param readId the sender's id for the read
 */
public record ReadIndexRequest(long term, long session, long readId) implements RaftMessage {
  @Override
  public Kind kind() {
    return Kind.READ_INDEX_REQUEST;
  }
}
