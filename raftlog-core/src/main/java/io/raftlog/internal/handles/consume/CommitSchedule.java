package io.raftlog.internal.handles.consume;

import java.util.Collection;

/**
 * Decides when a consumer commits the offsets of its slices. The slices commit together, so that
 * they share one entry. Owned by the consumer's serial tasks.
 */
final class CommitSchedule {

  private final ConsumeCall call;
  private final Runnable wakeUp;
  private final long intervalNanos;
  private long committedNanos;
  private long sweepPeriod = Long.MIN_VALUE;
  private long handledAtSweep;
  private long claimedNanos;

  /** The log's end offset when a slice was last claimed. */
  private long backlogEnd;

  CommitSchedule(ConsumeCall call, Runnable wakeUp) {
    this.call = call;
    this.wakeUp = wakeUp;
    this.intervalNanos = call.options().commitInterval().toNanos();
    this.committedNanos = call.nowNanos() - intervalNanos;
  }

  void claimed() {
    claimedNanos = call.nowNanos();
    backlogEnd = call.log().endOffset();
  }

  /**
   * Returns true once a second, when slices that got no records of their own must commit too. All
   * consumers of a process use the same period boundaries, so their commits can share an entry.
   *
   * @param handled the number of records handled so far; an idle consumer need not wait for its
   *     commit interval
   */
  boolean trySweep(long handled) {
    long now = call.nowNanos();
    long period = Math.floorDiv(now, Timings.SWEEP_NANOS);
    if (period == sweepPeriod) {
      return false;
    }
    if (handled == handledAtSweep) {
      committedNanos = now - intervalNanos;
    }
    sweepPeriod = period;
    handledAtSweep = handled;
    return true;
  }

  /** Whether the slices may commit now. */
  boolean isDue(Collection<Slice> slices, long now) {
    return now - committedNanos >= pauseNanos(slices, now);
  }

  /** Starts the next commit interval. */
  void committed(Collection<Slice> slices, long now) {
    committedNanos = now;
    long pause = pauseNanos(slices, now);
    // The periodic tick handles longer intervals. A timer task for them would keep the timer of a
    // closed node alive.
    if (pause <= Timings.TICK_NANOS) {
      call.ports().threads().timer().execute(wakeUp, pause);
    }
  }

  private long pauseNanos(Collection<Slice> slices, long now) {
    for (Slice slice : slices) {
      if (isUrgent(slice, now)) {
        return Math.min(Timings.URGENT_COMMIT_NANOS, intervalNanos);
      }
    }
    return intervalNanos;
  }

  /**
   * Whether a slice must commit more often than usual. A slice with a failing record must, because
   * an operator can skip a record only at the committed offset. So must a new owner that may be
   * redelivering its predecessor's uncommitted records, because {@link Attempts} detects a crashing
   * record only near the committed offset.
   */
  private boolean isUrgent(Slice slice, long now) {
    return (slice.isCommitDue
            && slice.attempts.problem(slice.position) != null
            && !slice.claim.hasCommitted(slice.position))
        || (slice.position < backlogEnd
            && now - claimedNanos < Timings.SWEEP_NANOS + 2 * intervalNanos);
  }
}
