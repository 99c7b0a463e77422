package io.raftlog.internal.consumer.delivery;

import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import java.util.Collection;

/**
 * Decides when a consumer commits the offsets of its slices. The slices commit together, so that
 * their commits share one log entry. All commit intervals of a process begin at the same times, so
 * that different groups share an entry and a sync too. Used only by the serial tasks of its {@code
 * GroupConsumer}.
 *
 * <p>A new owner of a backlog commits every {@link Timings#URGENT_COMMIT_NANOS}, for two intervals
 * plus {@link Timings#SWEEP_NANOS}. If a record crashes its consumers, the committed offset
 * therefore gets close to that record, whatever the interval is.
 */
public final class CommitSchedule {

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
   * Returns true every {@link Timings#SWEEP_NANOS}, to start a <i>sweep</i>, which commits all
   * slices. Even a slice that has handled nothing needs this commit, because its offset advances
   * past the records of other slices. All consumers of a process sweep at the same time, so that
   * their commits can share an entry.
   *
   * @param handled the number of records handled so far. If it is unchanged since the last sweep,
   *     the consumer is idle and may commit without waiting for its commit interval
   */
  public boolean trySweep(long handled) {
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
    return now - committedNanos >= restOfInterval(pauseNanos(slices, now));
  }

  /** Starts the next commit interval. */
  void committed(Collection<Slice> slices, long now) {
    committedNanos = now;
    long pause = pauseNanos(slices, now);
    // Schedule a wake-up only for a short interval. The periodic tick handles longer intervals,
    // because a pending timer task would keep the timer of a closed node alive.
    if (pause <= Timings.TICK_NANOS) {
      call.ports().threads().timer().execute(wakeUp, restOfInterval(pause));
    }
  }

  /**
   * The time from the last commit to the next multiple of an interval, which is at most as long.
   */
  private long restOfInterval(long nanos) {
    return nanos - Math.floorMod(committedNanos, nanos);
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
   * Whether a slice must commit more often than usual. There are two cases:
   *
   * <ul>
   *   <li>The slice has a failing record. An operator can skip the record only once the committed
   *       offset has reached it.
   *   <li>The slice was just claimed, and may be redelivering a record that crashed the previous
   *       owner. {@code Attempts} can identify such a record only if it is near the committed
   *       offset.
   * </ul>
   */
  private boolean isUrgent(Slice slice, long now) {
    return (slice.isCommitDue()
            && slice.attempts.problem(slice.position()) != null
            && !slice.claim.hasCommitted(slice.position()))
        || (slice.position() < backlogEnd
            && now - claimedNanos < Timings.SWEEP_NANOS + 2 * intervalNanos);
  }
}
