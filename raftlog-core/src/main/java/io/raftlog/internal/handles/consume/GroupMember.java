package io.raftlog.internal.handles.consume;

import java.util.BitSet;

/**
 * The state of a consumer that the leader needs to assign slices. Immutable.
 *
 * @param id a random number that identifies the consumer across nodes and restarts
 * @param slices the slice count that the consumer is configured with
 * @param isWilling whether it wants slices
 * @param held the slices that are assigned to it, or that it has not released yet
 * @param isFit see {@link Fitness}; true for a version that does not report it
 */
record GroupMember(
    long id,
    String logId,
    String name,
    int slices,
    long leaseNanos,
    boolean isWilling,
    BitSet held,
    boolean isFit) {
  GroupMember(
      long id,
      String logId,
      String name,
      int slices,
      long leaseNanos,
      boolean isWilling,
      BitSet held) {
    this(id, logId, name, slices, leaseNanos, isWilling, held, true);
  }

  GroupMember unfit() {
    return new GroupMember(id, logId, name, slices, leaseNanos, isWilling, held, false);
  }
}
