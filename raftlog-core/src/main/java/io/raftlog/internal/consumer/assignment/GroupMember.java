package io.raftlog.internal.consumer.assignment;

import java.util.BitSet;

/**
 * The state of a consumer that the leader needs to assign slices. Immutable.
 *
 * @param id a random number that identifies the consumer across nodes and restarts
 * @param slices the slice count that the consumer is configured with
 * @param isWilling whether the consumer wants slices
 * @param held the slices that are assigned to the consumer, or that it has not released yet
 * @param isFit whether the consumer is healthy enough to own slices; true if its raftlog version
 *     does not report fitness
 */
public record GroupMember(
    long id,
    String logId,
    String name,
    int slices,
    long leaseNanos,
    boolean isWilling,
    BitSet held,
    boolean isFit) {
  public GroupMember(
      long id,
      String logId,
      String name,
      int slices,
      long leaseNanos,
      boolean isWilling,
      BitSet held) {
    this(id, logId, name, slices, leaseNanos, isWilling, held, true);
  }

  public GroupMember unfit() {
    return with(isWilling, held, false);
  }

  /** Returns this consumer with another state, or this very instance if nothing has changed. */
  public GroupMember with(boolean nowWilling, BitSet nowHeld, boolean nowFit) {
    return nowWilling == isWilling && nowFit == isFit && nowHeld.equals(held)
        ? this
        : new GroupMember(id, logId, name, slices, leaseNanos, nowWilling, nowHeld, nowFit);
  }
}
