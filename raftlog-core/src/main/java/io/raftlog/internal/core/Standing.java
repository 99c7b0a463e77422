package io.raftlog.internal.core;

/** Whether a replica has a vote. */
public enum Standing {
  /** The log has not been formed yet, as far as this replica knows. */
  UNFORMED,
  /** The replica votes and counts towards a quorum. */
  VOTER,
  /** The membership does not have this node. The replica gets entries while the plan has it. */
  LEARNER,
  /**
   * The membership does not have this incarnation, since the storage was emptied. The replica gets
   * entries, but neither votes nor counts towards a quorum until it is re-admitted.
   */
  AWAITING_READMISSION
}
