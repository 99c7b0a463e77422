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
   * Stops the delivery. Does not wait for a callback in progress, and may be called more than once.
   */
  @Override
  default void close() {
    ended().complete(null);
  }
}
