package io.raftlog.internal.cluster;

import io.raftlog.NodeId;
import io.raftlog.internal.cluster.catalog.CatalogState;
import io.raftlog.internal.cluster.catalog.Roster;
import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.raft.state.MemberPlan;
import java.util.List;

/**
 * The state that this node's storage and replicas should have.
 *
 * @param departing removed nodes that still receive entries while they close their logs
 * @param isRemoved whether this node was removed
 * @param mayBootstrap whether this node may help to bootstrap a log; see {@link #mayBootstrap}
 */
record DesiredState(
    CatalogState catalog, List<NodeId> departing, boolean isRemoved, boolean mayBootstrap) {
  /**
   * Whether this node may help to bootstrap a log. If the node has received a roster (the agreed
   * member list), then the cluster already exists, and its logs may be bootstrapped. A node with a
   * wiped disk must not bootstrap them a second time. It therefore waits until the roster lists the
   * id of its new storage (its incarnation). That roster update can be committed only by a majority
   * of the catalog's old voters.
   *
   * @param onlyJoins whether this node, if it has no roster, waits for an existing cluster: it is
   *     still listening for one, or has a {@link ClusterContext#bootstrapObstacle} and no data
   */
  static boolean mayBootstrap(Roster roster, Member self, boolean onlyJoins) {
    return roster.isAgreed()
        ? roster
            .member(self.node())
            .filter(member -> member.incarnation().equals(self.incarnation()))
            .isPresent()
        : !onlyJoins;
  }

  Roster roster() {
    return catalog.roster();
  }

  MemberPlan plan() {
    MemberPlan plan = roster().plan(departing);
    return mayBootstrap ? plan : plan.unsettled();
  }

  /**
   * Whether this node's list of logs is at least as recent as its roster. A roster can arrive by
   * gossip before this node has applied the catalog up to the roster's revision.
   */
  boolean hasLogsOfRoster() {
    return catalog.revision() >= roster().revision();
  }
}
