package io.raftlog.internal.consumer.assignment;

import io.raftlog.internal.consumer.call.ConsumeCall;
import java.util.BitSet;

/**
 * The slices (partitions of the group) that the leader has assigned to a consumer, and their lease.
 * Used only by the serial tasks of its {@code GroupConsumer}, except that any thread may read the
 * lease.
 */
public final class Assignment {
  private final ConsumeCall call;
  private ConsumerHeartbeat.SliceAssignment assignment =
      new ConsumerHeartbeat.SliceAssignment(0, 0, new BitSet());
  private volatile long leaseEndNanos;

  public Assignment(ConsumeCall call) {
    this.call = call;
    this.leaseEndNanos = call.nowNanos();
  }

  /**
   * Whether a leader's assignment replaces the current one. An assignment from a lower term is
   * accepted once the current lease has expired, because the higher term may belong to a deleted
   * log of the same name.
   */
  public boolean accepts(ConsumerHeartbeat.SliceAssignment next) {
    return next.term() >= assignment.term() || !hasLease(call.nowNanos());
  }

  /**
   * Renews the lease, and returns whether the slices or the term have changed.
   *
   * @param sinceNanos the time from which the leader counts the lease
   */
  public boolean renew(ConsumerHeartbeat.SliceAssignment next, long sinceNanos) {
    boolean hasChanged = !next.equals(assignment);
    leaseEndNanos = sinceNanos + call.options().lease().toNanos();
    assignment = next;
    return hasChanged;
  }

  public boolean hasLease(long nowNanos) {
    return nowNanos - leaseEndNanos < 0;
  }

  public long leaseEndNanos() {
    return leaseEndNanos;
  }

  /** Returns the assigned slices. The caller must not change the result. */
  public BitSet slices() {
    return assignment.slices();
  }

  /** Whether any leader has accepted this consumer. */
  public boolean wasAdmitted() {
    return assignment.term() > 0;
  }

  /**
   * Whether the assignment came from the current leader. An earlier leader's assignment is enough
   * to keep slices, but not to claim them, because the current leader may have reassigned them.
   */
  public boolean isOfCurrentLeader() {
    return call.log().briefStatus().term() <= assignment.term();
  }
}
