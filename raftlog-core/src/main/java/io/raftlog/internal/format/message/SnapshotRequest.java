package io.raftlog.internal.format.message;

/**
 * InstallSnapshot (§7): a part of the leader's checkpoint, which travels in the frame's body. With
 * an empty body it only asks how much has arrived.
 *
 * @param term the leader's term
 * @param requestId grows with every snapshot request of this leader
 * @param snapshotId grows with every checkpoint that this leader begins to send
 * @param totalBytes the checkpoint's length
 * @param position where the part begins
 */
public record SnapshotRequest(
    long term, long requestId, long snapshotId, int totalBytes, int position)
    implements RaftMessage {
  @Override
  public Kind kind() {
    return Kind.SNAPSHOT_REQUEST;
  }
}
