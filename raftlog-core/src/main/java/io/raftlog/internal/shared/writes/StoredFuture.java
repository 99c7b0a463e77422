package io.raftlog.internal.shared.writes;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The future of a write whose success is known before the callback executor completes the future. A
 * close that runs on that executor would otherwise wait for callbacks that are queued behind it.
 * Thread-safe.
 *
 * @param <T> the type of the result
 */
public final class StoredFuture<T> extends CompletableFuture<T> {
  private volatile boolean isStored;
  private volatile @Nullable CompletableFuture<?> source;

  /** Announces the success. Runs no other code, so any thread may call it under any lock. */
  public void markStored() {
    isStored = true;
  }

  /** Announces that the success of another future means the success of this future. */
  public void storedWith(CompletableFuture<?> other) {
    source = other;
  }

  /** Whether the success is known. */
  public boolean isStored() {
    return isStored(this);
  }

  static boolean isStored(@Nullable CompletableFuture<?> future) {
    if (future instanceof StoredFuture<?> early && (early.isStored || isStored(early.source))) {
      return true;
    }
    return future != null && future.isDone() && CheckedFuture.failureOf(future) == null;
  }
}
