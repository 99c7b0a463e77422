package io.raftlog.internal.format.message;

/**
 * Answers a snapshot request. It promises nothing: an append response tells when the snapshot is
 * durable.
 *
 * @param term the leader's term
 * @param requestId the request's id
 * @param receivedBytes how much of the checkpoint the sender has
 */
public record SnapshotResponse(long term, long requestId, int receivedBytes)
    implements RaftMessage {
  @Override
  public Kind kind() {
    return Kind.SNAPSHOT_RESPONSE;
  }
}
