package io.raftlog.internal.handles.consume;

import java.util.BitSet;

/**
 * The {@linkplain Slice slices} (partitions of the group) that the leader has assigned to a
 * consumer, and their lease. Used only by the serial tasks of its {@link GroupConsumer}, except
 * that any thread may read the lease.
 */
final class Assignment {
  private final ConsumeCall call;
  private ConsumerHeartbeat.SliceAssignment assignment =
      new ConsumerHeartbeat.SliceAssignment(0, 0, new BitSet());
  private volatile long leaseEndNanos;

  Assignment(ConsumeCall call) {
    this.call = call;
    this.leaseEndNanos = call.nowNanos();
  }

  /**
   * Whether a leader's assignment replaces the current one. An assignment from a lower term is
   * accepted once the current lease has expired, because the higher term may belong to a deleted
   * log of the same name.
   */
  boolean accepts(ConsumerHeartbeat.SliceAssignment next) {
    return next.term() >= assignment.term() || !hasLease(call.nowNanos());
  }

  /**
   * Renews the lease, and returns whether the slices or the term have changed.
   *
   * @param sinceNanos the time from which the leader counts the lease
   */
  boolean renew(ConsumerHeartbeat.SliceAssignment next, long sinceNanos) {
    boolean hasChanged = !next.equals(assignment);
    leaseEndNanos = sinceNanos + call.options().lease().toNanos();
    assignment = next;
    return hasChanged;
  }

  boolean hasLease(long nowNanos) {
    return nowNanos - leaseEndNanos < 0;
  }

  long leaseEndNanos() {
    return leaseEndNanos;
  }

  /** Returns the assigned slices. The caller must not change the result. */
  BitSet slices() {
    return assignment.slices();
  }

  /** Whether any leader has accepted this consumer. */
  boolean wasAdmitted() {
    return assignment.term() > 0;
  }

  /**
   * Whether the assignment came from the current leader. An earlier leader's assignment is enough
   * to keep slices, but not to claim them, because the current leader may have reassigned them.
   */
  boolean isOfCurrentLeader() {
    return call.log().status().term() <= assignment.term();
  }
}
