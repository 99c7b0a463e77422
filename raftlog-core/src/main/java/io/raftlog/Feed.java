package io.raftlog;

import java.util.concurrent.CompletableFuture;

/** The handle of a listener that a {@link RaftLog} calls with records or statuses. Thread-safe. */
public interface Feed extends AutoCloseable {
  /**
   * Tells when and why the calls have ended. Every failure but {@link NodeClosedException} is also
   * logged.
   *
   * @return completes on {@link #close}; fails with what the listener has thrown, or with the log's
   *     failure. Completing or cancelling it closes this feed
   */
  CompletableFuture<Void> ended();

  /** Ends the calls. Does not wait for a call in progress; may be called more than once. */
  @Override
  default void close() {
    ended().complete(null);
  }
}
