package io.raftlog.internal.raft;

/** Whether a replica has a vote. */
public enum Standing {
  /** The log has not been bootstrapped yet, as far as this replica knows. */
  UNBOOTSTRAPPED,
  /** The replica votes and counts towards a quorum. */
  VOTER,
  /**
   * This node is not in the membership. It receives entries as long as the cluster lists it as a
   * member.
   */
  LEARNER,
  /**
   * This node's disk was wiped, and the membership still lists the id of its old storage. The
   * replica receives entries, but neither votes nor counts towards a quorum until the leader has
   * added its new storage to the membership.
   */
  AWAITING_READMISSION
}
