package io.raftlog.internal.consumer;

import io.raftlog.TooManySubscriptionsException;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.support.ConsumerProblem;
import io.raftlog.internal.support.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Changes a group's slice count, on the consumer to which slice 0 is assigned. Used only by the
 * serial tasks of its {@link GroupConsumer}.
 *
 * <ol>
 *   <li>Claim all old slices. This fences their owners, and finishes their moves to the dead-letter
 *       log.
 *   <li>Release them, and append the seek that replaces them.
 *   <li>If that fails, for example because another seek came first, handle the old slices' records
 *       for a while, and start again.
 * </ol>
 */
final class SliceCountChange {

  private final ConsumeCall call;
  private final Executor serial;
  private final Consumer<Throwable> onRejection;
  private boolean hasClaimedOld;
  private int tries;
  private long nextTryNanos;
  private @Nullable ConsumerProblem problem;

  SliceCountChange(ConsumeCall call, Executor serial, Consumer<Throwable> onRejection) {
    this.call = call;
    this.serial = serial;
    this.onRejection = onRejection;
    this.nextTryNanos = call.nowNanos();
  }

  /**
   * Whether the backoff has ended, so that the consumer must release the old slices and try the
   * change again.
   */
  boolean isDue() {
    return call.nowNanos() - nextTryNanos >= 0;
  }

  /**
   * Performs the next step of the change: alternately claims the old slices, and appends the seek
   * that replaces them. The consumer must hold no slice, and must claim none until the future
   * completes.
   */
  CompletableFuture<?> step(Runnable claimOld) {
    hasClaimedOld = !hasClaimedOld;
    if (hasClaimedOld) {
      claimOld.run();
      return CompletableFuture.completedFuture(null);
    }
    return new Seeks(call.log(), call.ports())
        .tryDivide(call.group(), call.options().slices())
        .whenCompleteAsync(
            (isDone, thrown) -> ended(thrown == null ? null : Futures.cause(thrown)), serial);
  }

  /**
   * Schedules the next attempt. The backoff is randomized, because a log accepts only one seek at a
   * time, and several groups may be trying to change their slice counts.
   */
  private void ended(@Nullable Throwable cause) {
    long nanos =
        cause == null
            ? Timings.COUNT_CHANGE_BACKOFF.delayNanos(tries++)
            : Timings.COUNT_CHANGE_BACKOFF.maxNanos();
    nextTryNanos = call.nowNanos() + nanos / 2 + call.ports().nonce() % nanos;
    problem =
        cause == null ? null : ConsumerProblem.countChange(String.valueOf(cause.getMessage()));
    if (cause instanceof TooManySubscriptionsException) {
      onRejection.accept(cause);
    }
  }

  /**
   * Starts again at step 1, because a claim failed or the change is no longer this consumer's job.
   */
  void reset() {
    hasClaimedOld = false;
    tries = 0;
    problem = null;
  }

  @Nullable ConsumerProblem problem() {
    return problem;
  }
}
