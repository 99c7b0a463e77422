package io.raftlog.internal.replica.read;

import io.raftlog.internal.replica.log.CommittedRange;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A read that cannot be served yet: the condition that it waits for, its deadline, and a future for
 * the records that it may then read. Created by the caller's thread, from then on owned by the loop
 * thread, except the future.
 */
public final class WaitingRead {
  final CompletableFuture<CommittedRange> future = new CompletableFuture<>();
  final long deadlineNanos;

  /**
   * The end offset that must be known here; 0 when it waits for a leader's confirmation instead.
   */
  final long awaitedEnd;

  /** The group in which it waits; null before that, and after it was withdrawn. */
  @Nullable ReadGroup group;

  private WaitingRead(long awaitedEnd, long deadlineNanos) {
    this.awaitedEnd = awaitedEnd;
    this.deadlineNanos = deadlineNanos;
  }

  /** Waits until this node has applied all entries that were committed on any node at the call. */
  static WaitingRead forConfirmation(long deadlineNanos) {
    return new WaitingRead(0, deadlineNanos);
  }

  /** Waits until the log is known here up to an end offset, or until the deadline. */
  static WaitingRead forEnd(long awaitedEnd, long deadlineNanos) {
    return new WaitingRead(awaitedEnd, deadlineNanos);
  }

  boolean needsConfirmation() {
    return awaitedEnd == 0;
  }

  boolean isOver() {
    ReadGroup waitsWith = group;
    return waitsWith == null || waitsWith.isTold();
  }
}
