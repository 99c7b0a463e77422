package io.raftlog;

import java.util.List;
import java.util.Optional;

/**
 * The members of a cluster as one node sees them; see {@link Members#status}.
 *
 * @param members ordered by id, with those that are joining or leaving
 * @param change the change that is under way
 */
public record ClusterStatus(List<MemberStatus> members, Optional<Change> change) {
  /** Copies the list. */
  public ClusterStatus {
    members = List.copyOf(members);
  }

  /**
   * A change of the members.
   *
   * @param phase its present step
   * @param joining the nodes that are being added, or are getting the vote
   * @param leaving the nodes that are being removed, or are losing the vote
   * @param waitingFor what holds the change up, in words for an operator; empty if nothing does
   */
  public record Change(
      Phase phase, List<NodeId> joining, List<NodeId> leaving, Optional<String> waitingFor) {
    /** Copies the lists. */
    public Change {
      joining = List.copyOf(joining);
      leaving = List.copyOf(leaving);
    }
  }

  /** The steps of a change. */
  public enum Phase {
    /** New nodes get the logs. The voters are still the old ones. */
    CATCHING_UP,
    /** Each log changes its voters. */
    SWITCHING,
    /** The change was cancelled, and each log returns to the old voters. */
    REVERTING
  }
}
