package io.raftlog.admin.internal;

import java.util.List;

/**
 * One page of the dead-letter records that wait for a replay.
 *
 * @param pending in the order of the dead-letter log
 */
public record ReplayPlan(NodeView.Replayed counts, List<Pending> pending) {
  /**
   * One dead-letter record.
   *
   * @param offset its offset in the dead-letter log
   * @param origin equal for all failures of one source record and of its replayed copies
   * @param redelivered whether a later seek redelivers the source record to the group
   */
  public record Pending(long offset, String origin, boolean redelivered) {}
}
