package io.raftlog.internal.replica.port;

import io.raftlog.spi.LogObserver;

/**
 * Reports a replica's events to its observers. A replica without observers has no probe. Nothing
 * that a probe returns affects a decision, so the replica stays deterministic. Any thread may call
 * the methods, and they never throw.
 */
public interface Probe extends LogObserver {
  /** Whether to time the next append. */
  boolean shouldTime();

  /**
   * Reports an {@link io.raftlog.spi.AppendTiming}. Does not throw, even if that object cannot be
   * allocated.
   */
  void timed(long waitingNanos, long diskNanos, long networkNanos, long callbackNanos);

  /** The monotonic clock. */
  long nowNanos();

  /** A running total of the time in which the replica had a write in progress. Loop thread only. */
  long writingNanos();
}
