package io.raftlog.internal.cluster;

import io.raftlog.NodeId;
import io.raftlog.internal.cluster.catalog.CatalogState;
import io.raftlog.internal.cluster.catalog.Roster;
import io.raftlog.internal.core.state.MemberPlan;
import io.raftlog.internal.format.entry.Member;
import java.util.List;

/**
 * What this node's storage and replicas shall be.
 *
 * @param departing removed nodes that still get entries, while they close their logs
 * @param isRemoved whether this node was removed
 * @param mayForm whether this node may take part in forming a log, see {@link #mayForm}
 */
record DesiredState(
    CatalogState catalog, List<NodeId> departing, boolean isRemoved, boolean mayForm) {
  /**
   * A roster proves that the cluster exists. Its logs may be formed, so a node with an emptied
   * storage forms none until the catalog has taken its new incarnation. That needs a majority of
   * the catalog's old voters.
   *
   * @param isListening whether a node without a roster still waits for one
   */
  static boolean mayForm(Roster roster, Member self, boolean isListening) {
    return roster.isAgreed()
        ? roster
            .member(self.node())
            .filter(member -> member.incarnation().equals(self.incarnation()))
            .isPresent()
        : !isListening;
  }

  Roster roster() {
    return catalog.roster();
  }

  MemberPlan plan() {
    MemberPlan plan = roster().plan(departing);
    return mayForm ? plan : plan.unsettled();
  }

  /**
   * Whether the logs are known up to the roster's revision. A roster from a note may be ahead of
   * them.
   */
  boolean hasLogsOfRoster() {
    return catalog.revision() >= roster().revision();
  }
}
