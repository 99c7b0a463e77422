package io.raftlog.internal.core.state;

import io.raftlog.NodeId;
import io.raftlog.internal.entry.Member;
import io.raftlog.internal.entry.Membership;
import java.util.List;

/**
 * Thrown when a node is configured with other members than the log has. A member that is missing in
 * the configuration could not be reached. A configured node that is not a member would wait for
 * ever.
 */
public final class MembersDifferException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  private MembersDifferException(List<NodeId> formedWith, List<NodeId> configured) {
    super(
        "the log was formed with the members "
            + formedWith
            + ", but this node is configured with "
            + configured
            + "; configure the same members. Members cannot be added or removed: to change them,"
            + " export the log with LogBackup, and import it into a new cluster");
  }

  /**
   * Compares a membership of the log with the configuration.
   *
   * @param membership the membership, from the storage or from a leader
   * @param configured the members' ids, sorted
   * @throws MembersDifferException if the membership has other nodes
   */
  public static void check(Membership membership, List<NodeId> configured) {
    List<NodeId> formedWith = membership.voters().stream().map(Member::node).sorted().toList();
    if (!formedWith.equals(configured)) {
      throw new MembersDifferException(formedWith, configured);
    }
  }
}
