package io.raftlog.internal.core;

/** Whether a replica has a vote. */
public enum Standing {
  /** The log has not been bootstrapped yet, as far as this replica knows. */
  UNFORMED,
  /** The replica votes and counts towards a quorum. */
  VOTER,
  /** This node is not in the membership. It receives entries as long as it is in the plan. */
  LEARNER,
  /**
   * The membership lists another incarnation of this node, because its disk was wiped. The replica
   * receives entries, but neither votes nor counts towards a quorum until it is readmitted.
   */
  AWAITING_READMISSION
}
