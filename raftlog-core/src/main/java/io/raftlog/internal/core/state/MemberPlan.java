package io.raftlog.internal.core.state;

import io.raftlog.NodeId;
import java.util.List;

/**
 * The members that the cluster wants each log to have. A leader changes its log's membership to
 * match the plan. Safety does not depend on the plan: nodes may have plans of any age.
 *
 * @param version grows whenever the voters change; a log never returns to an older one
 * @param voters the nodes that shall vote, sorted
 * @param learners the other nodes that get entries
 * @param isSettled whether this node may take part in forming a log. It may not during a change of
 *     members, nor while it may have lost a storage that had the log
 */
public record MemberPlan(
    long version, List<NodeId> voters, List<NodeId> learners, boolean isSettled) {
  /** The version of the one membership whose voters found the cluster's catalog. */
  public static final long FOUNDING = 1;

  /** The version of the catalog's first plan. Its voters are the founders. */
  public static final long FIRST_AGREED = 2;

  /** Sorts the lists. */
  public MemberPlan {
    voters = voters.stream().sorted().toList();
    learners = learners.stream().sorted().toList();
  }

  /** This plan for a node that must not form a log. */
  public MemberPlan unsettled() {
    return new MemberPlan(version, voters, learners, false);
  }

  /** The plan of a node that knows only its configuration. */
  public static MemberPlan configured(List<NodeId> members) {
    return new MemberPlan(0, members, List.of(), true);
  }

  /**
   * Whether this plan comes from the catalog. The configured members then mean nothing to a log.
   */
  public boolean isAgreed() {
    return version >= FIRST_AGREED;
  }
}
