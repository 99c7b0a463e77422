package io.raftlog.internal.cluster;

import io.raftlog.NodeId;
import io.raftlog.internal.catalog.CatalogState;
import io.raftlog.internal.catalog.Roster;
import io.raftlog.internal.core.state.MemberPlan;
import java.util.List;

/**
 * What this node's storage and replicas shall be.
 *
 * @param departing removed nodes that still get entries, while they close their logs
 * @param isRemoved whether this node was removed
 */
record LocalState(CatalogState catalog, List<NodeId> departing, boolean isRemoved) {
  Roster roster() {
    return catalog.roster();
  }

  MemberPlan plan() {
    return roster().plan(departing);
  }

  /**
   * Whether the logs are known up to the roster's revision. A roster from a note may be ahead of
   * them.
   */
  boolean hasLogsOfRoster() {
    return catalog.revision() >= roster().revision();
  }
}
