package io.raftlog.internal.shared.writes;

import io.raftlog.Message;
import java.util.concurrent.CompletableFuture;

/** The {@link io.raftlog.Events} of a node or client, for a caller that has its own write. */
public interface RequestSender {
  /**
   * Makes the call of {@code appendRequest} for a write whose order is {@link
   * WriteOrder#ofRequest}. A handler's later requests stay behind a failed call until the write has
   * an outcome.
   *
   * @param caller completes when the caller stops waiting, which withdraws the request
   */
  CompletableFuture<Long> sendRequest(
      String id, Message message, Write<?> write, CompletableFuture<?> caller);
}
