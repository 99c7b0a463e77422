package io.raftlog.internal.format.message;

/**
 * Reports the progress of a snapshot transfer. It does not mean that the snapshot is durable; a
 * later append response confirms that.
 *
 * @param term the leader's term
 * @param requestId the request's id
 * @param receivedBytes how many bytes of the checkpoint the sender has received
 */
public record SnapshotResponse(long term, long requestId, int receivedBytes)
    implements RaftMessage {
  @Override
  public Kind kind() {
    return Kind.SNAPSHOT_RESPONSE;
  }
}
