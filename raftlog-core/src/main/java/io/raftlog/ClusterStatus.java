package io.raftlog;

import java.util.List;
import java.util.Optional;

/**
 * The members of a cluster as one node sees them; see {@link Members#status}.
 *
 * @param members the members ordered by id, including nodes that are joining or leaving
 * @param change the membership change in progress, if any
 */
public record ClusterStatus(List<MemberStatus> members, Optional<Change> change) {
  /** Copies the list. */
  public ClusterStatus {
    members = List.copyOf(members);
  }

  /**
   * A membership change in progress.
   *
   * @param phase the current phase
   * @param joining the nodes that are being added or promoted to voters
   * @param leaving the nodes that are being removed or demoted to learners
   * @param waitingFor a human-readable description of what delays the change; empty if nothing does
   */
  public record Change(
      Phase phase, List<NodeId> joining, List<NodeId> leaving, Optional<String> waitingFor) {
    /** Copies the lists. */
    public Change {
      joining = List.copyOf(joining);
      leaving = List.copyOf(leaving);
    }
  }

  /** The phases of a membership change. */
  public enum Phase {
    /** New nodes are replicating the logs. The voters have not changed yet. */
    CATCHING_UP,
    /** Each log is switching to the new voters. */
    SWITCHING,
    /** The change was cancelled, and each log returns to the old voters. */
    REVERTING
  }
}
