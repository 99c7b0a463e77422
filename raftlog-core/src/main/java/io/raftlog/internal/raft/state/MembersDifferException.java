package io.raftlog.internal.raft.state;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Membership;
import java.util.List;

/**
 * Thrown when a node's configured members differ from the log's members. A member that is missing
 * from the configuration would be unreachable, and a configured node that is not a member would
 * wait forever.
 */
public final class MembersDifferException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  private MembersDifferException(List<NodeId> bootstrappedWith, List<NodeId> configured) {
    super(
        "the log was bootstrapped with the members "
            + bootstrappedWith
            + ", but this node is configured with "
            + configured
            + "; configure the same members, and change them with `raftlog members` or with"
            + " node.members().add, remove or replace. If they were changed while this node was"
            + " down, start it once with the old list");
  }

  /**
   * Compares a membership of the log with the configuration, unless the cluster's members come from
   * its replicated metadata instead of the configuration.
   *
   * @param membership the membership, from the storage or from a leader
   * @param plan this node's plan
   * @throws MembersDifferException if the membership's voters differ from the configured members
   */
  public static void check(Membership membership, MemberPlan plan) {
    if (!plan.isAgreed()
        && membership.planVersion() == 0
        && !membership.voterIds().equals(plan.voters())) {
      throw new MembersDifferException(membership.voterIds(), plan.voters());
    }
  }
}
