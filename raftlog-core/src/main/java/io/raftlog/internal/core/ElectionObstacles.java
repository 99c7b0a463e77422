package io.raftlog.internal.core;

import io.raftlog.NodeId;
import java.util.List;

/**
 * Explains why a replica may find no leader although a majority is running. The lists are sorted.
 *
 * @param olderCopies the voters, possibly including this replica, whose storage is an {@linkplain
 *     OlderCopyCheck older copy}
 * @param absentVoters the voters that take no part in the election; empty without older copies
 * @param foreignPeers the peers whose log was bootstrapped separately
 */
public record ElectionObstacles(
    List<NodeId> olderCopies, List<NodeId> absentVoters, List<NodeId> foreignPeers) {
  public static final ElectionObstacles NONE =
      new ElectionObstacles(List.of(), List.of(), List.of());
}
