package io.raftlog.internal.format.message;

/**
 * InstallSnapshot (§7): carries, in the frame's body, a part of the leader's checkpoint (the saved
 * metadata of its log). A request with an empty body only asks how many bytes the follower has
 * received.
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
