package io.raftlog;

import java.util.concurrent.CompletableFuture;

/**
 * The handle of one call of {@link RaftLog#consume}. Thread-safe. A handler that throws does not
 * end it. {@link #close} lets the calls in progress return, commits, and hands the slices to other
 * instances.
 */
public interface ConsumerFeed extends Feed {
  /** {@return what this consumer does now} */
  ConsumerStatus status();

  /**
   * {@return completes after {@link #ended}, when the handler has returned and the last commits
   * have succeeded or failed}
   */
  CompletableFuture<Void> stopped();
}
