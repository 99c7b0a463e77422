package io.raftlog.internal.support;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The future of {@code Feed.ended()}, whose completion closes the feed. The feed ends itself with
 * {@link #close} or {@link #fail}. Any other completion, such as a timeout or a cancellation, logs
 * a warning, because the application probably only meant to stop waiting.
 */
public final class FeedEnd extends CompletableFuture<Void> {
  private static final Logger LOG = LoggerFactory.getLogger(FeedEnd.class);

  private final String feed;
  private volatile @Nullable Throwable failure;

  /** Creates the future. {@code feed} describes the feed at the start of the warning. */
  public FeedEnd(String feed) {
    this.feed = feed;
  }

  public void close() {
    super.complete(null);
  }

  public void fail(Throwable cause) {
    if (!isDone()) {
      failure = cause;
    }
    super.completeExceptionally(cause);
  }

  /** Returns the failure with which the feed has ended itself, never one from the application. */
  public @Nullable Throwable failure() {
    return failure;
  }

  @Override
  public boolean complete(Void value) {
    return warnIf(super.complete(null));
  }

  @Override
  public boolean completeExceptionally(Throwable cause) {
    return warnIf(super.completeExceptionally(cause));
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    return warnIf(!isDone() && super.cancel(mayInterruptIfRunning)) || isCancelled();
  }

  private boolean warnIf(boolean hasClosed) {
    if (hasClosed) {
      LOG.warn(
          "{} was closed, because the future from ended() was cancelled, timed out or completed; to wait without closing the feed, use ended().copy()",
          feed);
    }
    return hasClosed;
  }
}
