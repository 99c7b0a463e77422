package io.raftlog.internal.handles.consume;

import java.util.BitSet;

/**
 * What a leader must know of a consumer. Immutable.
 *
 * @param id random, so it differs from those of other nodes and of earlier starts
 * @param slices into how many slices it divides the subscription
 * @param isWilling whether it wants slices
 * @param held the slices that it was granted, or has not released yet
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
