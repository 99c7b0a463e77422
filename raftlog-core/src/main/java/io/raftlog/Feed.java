package io.raftlog;

import java.util.concurrent.CompletableFuture;

/**
 * A running delivery of records or statuses to a callback. Close it to stop the delivery.
 * Thread-safe.
 */
public interface Feed extends AutoCloseable {
  /**
   * Reports when and why the delivery ended. Every failure except {@link NodeClosedException} is
   * also logged.
   *
   * <p>Completing the future closes this feed. So do {@code cancel}, {@code orTimeout} and {@code
   * completeOnTimeout}. Each of these logs a warning. To wait for a limited time, or to pass the
   * future to a framework that may cancel it, use {@code ended().copy()}.
   *
   * @return a future that completes on {@link #close}, or fails with the callback's exception or
   *     the log's failure
   */
  CompletableFuture<Void> ended();

  /**
   * Waits until this feed has processed every record that was committed before the call, so that a
   * projection knows when it is current. Each call reads the log's end offset linearizably, and
   * returns a new future. Does not block. Do not wait for the future in the feed's own callback.
   *
   * <ul>
   *   <li>For {@link RaftLog#subscribe(StartAt, java.util.function.Consumer) subscribe}, the future
   *       completes when the callback has returned for every record before the end offset.
   *   <li>For {@link RaftLog#consume consume}, it completes when the consumer group has committed
   *       the end offset in every slice, on whichever instance. This can take a second or two
   *       longer than the handling. The future stays pending while the group is paused or blocked.
   * </ul>
   *
   * <p>The future has no timeout of its own. Cancelling it does not affect the feed. At most 65,536
   * calls may be pending, and at most 1,024 whose only {@code get} has timed out and that nobody
   * waits for. A further call, or the oldest timed-out call, fails with {@link
   * BackpressureException}.
   *
   * @return a future that fails with {@link NoLeaderException} or another exception of a
   *     linearizable read, with the failure that ends the feed, or with {@link NodeClosedException}
   *     if the feed is closed. It fails with {@link UnsupportedOperationException} for a feed that
   *     delivers no records
   */
  default CompletableFuture<Void> caughtUp() {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException(
            "%s cannot tell when it has caught up; only the feeds of subscribe and consume can"
                .formatted(getClass().getName())));
  }

  /**
   * Stops the delivery. Does not wait for a callback in progress, and may be called more than once.
   */
  @Override
  default void close() {
    ended().complete(null);
  }
}
