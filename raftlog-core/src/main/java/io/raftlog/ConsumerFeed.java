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
   * Returns a future that completes when the group's subscription is durable. From then on, the
   * group receives the records that any instance appends. This instance's own appends wait for the
   * subscription automatically.
   *
   * @return a future that fails if the feed ends before the subscription exists
   */
  default CompletableFuture<Void> subscribed() {
    throw new UnsupportedOperationException(
        "%s does not report its subscription".formatted(getClass().getName()));
  }

  /**
   * {@return completes after {@link #ended}, when the handler has returned and the last commits
   * have succeeded or failed}
   */
  CompletableFuture<Void> stopped();
}
