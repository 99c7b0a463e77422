package io.raftlog.internal.replica.read;

import io.raftlog.internal.replica.log.CommittedRange;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A read that cannot be served yet: the condition that it waits for, its deadline, and a future
 * that completes with the readable range of offsets. Created by the caller's thread. From then on
 * it is owned by the loop thread, except for the future.
 */
public final class WaitingRead {
  final CompletableFuture<CommittedRange> future = new CompletableFuture<>();
  final long deadlineNanos;

  /**
   * The end offset that this replica's log must reach, or 0 if the read waits for a leader's
   * confirmation instead.
   */
  final long awaitedEnd;

  /** The group in which it waits; null before that, and after it was withdrawn. */
  @Nullable ReadGroup group;

  private WaitingRead(long awaitedEnd, long deadlineNanos) {
    this.awaitedEnd = awaitedEnd;
    this.deadlineNanos = deadlineNanos;
  }

  /**
   * Creates a read that waits until this node has applied all entries that were committed on any
   * node at the time of the call.
   */
  static WaitingRead forConfirmation(long deadlineNanos) {
    return new WaitingRead(0, deadlineNanos);
  }

  /**
   * Creates a read that waits until this replica's log reaches an end offset, or until the
   * deadline.
   */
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
