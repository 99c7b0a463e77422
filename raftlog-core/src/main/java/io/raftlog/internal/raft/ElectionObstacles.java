package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import java.util.List;
import java.util.Map;

/**
 * Explains why a replica may find no leader although a majority is running.
 *
 * @param causes why some members, possibly including this replica, cannot help to elect a leader;
 *     sorted by member
 * @param absentVoters the voters that take no part in the election, sorted; empty unless a member
 *     is an older copy
 */
public record ElectionObstacles(Map<NodeId, Cause> causes, List<NodeId> absentVoters) {
  public static final ElectionObstacles NONE = new ElectionObstacles(Map.of(), List.of());

  /** Why a member cannot help to elect a leader. */
  public enum Cause {
    /** Its storage is an {@linkplain OlderCopyCheck older copy}. */
    OLDER_COPY,
    /** Its storage is not a voter's: it is new, or was replaced and has returned. */
    NO_VOTE,
    /** Its log was bootstrapped separately. */
    FOREIGN_FORMATION,
    /** This replica is restored and not bootstrapped, and the member has not shown the same log. */
    NOT_RESTORED,
    /** Its log is restored and not bootstrapped, whereas this replica's log was not restored. */
    RESTORED,
    /** Its committed entries differ from this replica's. */
    OTHER_HISTORY
  }

  public List<NodeId> olderCopies() {
    return causes.keySet().stream().filter(node -> causes.get(node) == Cause.OLDER_COPY).toList();
  }
}
