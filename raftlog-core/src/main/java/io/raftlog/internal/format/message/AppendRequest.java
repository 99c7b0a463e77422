package io.raftlog.internal.format.message;

import io.raftlog.internal.format.entry.Extent;
import java.util.List;

/**
 * AppendEntries (§5.3), also the heartbeat.
 *
 * @param term the leader's term
 * @param requestId grows with every request of this leader in this term; 0 in a {@linkplain
 *     #asCommitNotice commit notice}
 * @param prevIndex the index before the first entry
 * @param prevTerm the term of the leader's entry at prevIndex
 * @param commitIndex the leader's commit index
 * @param isDeferrable whether the response may be delayed; true only for a heartbeat without new
 *     information
 * @param acknowledgedIndex the last index that the receiver, with its current storage, has
 *     acknowledged to this leader in this term; 0 for none, and from versions that do not send it
 * @param isPlanned whether the log's members come from the cluster's replicated metadata (the
 *     catalog) instead of the static configuration
 * @param entries the entries, contiguous from prevIndex + 1; their bytes travel in the frame's
 *     body, so this is empty while a message is encoded
 */
public record AppendRequest(
    long term,
    long requestId,
    long prevIndex,
    long prevTerm,
    long commitIndex,
    boolean isDeferrable,
    long acknowledgedIndex,
    boolean isPlanned,
    List<Extent> entries)
    implements RaftMessage {
  /**
   * Returns a copy of this request with the given entries.
   *
   * @param attached the entries
   * @return the request
   */
  public AppendRequest with(List<Extent> attached) {
    return new AppendRequest(
        term,
        requestId,
        prevIndex,
        prevTerm,
        commitIndex,
        isDeferrable,
        acknowledgedIndex,
        isPlanned,
        attached);
  }

  /** Returns this request as a commit notice, which needs no response. */
  public AppendRequest asCommitNotice() {
    return new AppendRequest(
        term, 0, prevIndex, prevTerm, commitIndex, false, acknowledgedIndex, isPlanned, List.of());
  }

  /**
   * Whether this request only announces the commit index, possibly together with committed entries.
   */
  public boolean isCommitNotice() {
    return requestId == 0;
  }

  @Override
  public Kind kind() {
    return Kind.APPEND_REQUEST;
  }
}
