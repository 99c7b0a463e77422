package io.raftlog.internal.raft.state;

import io.raftlog.NodeId;
import java.util.List;

/**
 * The members that the cluster wants each log to have. A leader changes its log's membership to
 * match the plan. Safety does not depend on the plan, so nodes may have outdated plans.
 *
 * @param version increases whenever the voters change; a log never returns to an older version
 * @param voters the nodes that should vote, sorted
 * @param learners the nodes that receive entries without voting
 * @param isSettled whether this node may help to bootstrap a log. False during a membership change,
 *     and while the node may have lost a disk that held the log
 */
public record MemberPlan(
    long version, List<NodeId> voters, List<NodeId> learners, boolean isSettled) {
  /**
   * The plan version that tells all nodes to create the <i>catalog</i>, the internal log that
   * stores the cluster's logs and members. When a statically configured log commits a membership
   * with this version, each node creates the catalog with that membership's voters. All later plans
   * come from the catalog.
   */
  public static final long FOUNDING = 1;

  /** The version of the catalog's first plan, which lists the catalog's initial voters. */
  public static final long FIRST_AGREED = 2;

  /** Sorts the lists. */
  public MemberPlan {
    voters = voters.stream().sorted().toList();
    learners = learners.stream().sorted().toList();
  }

  /** Returns a copy of this plan that forbids the node to bootstrap a log. */
  public MemberPlan unsettled() {
    return new MemberPlan(version, voters, learners, false);
  }

  /** The plan of a node that knows only its configuration. */
  public static MemberPlan configured(List<NodeId> members) {
    return new MemberPlan(0, members, List.of(), true);
  }

  /** Whether this plan comes from the catalog. If so, logs ignore the configured members. */
  public boolean isAgreed() {
    return version >= FIRST_AGREED;
  }
}
