package io.raftlog.internal.handles.subscription;

import io.raftlog.ModuleWaits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A future that tells its subclass about the application's timed waits. Thread-safe. */
abstract class WatchedFuture<T> extends CompletableFuture<T> {
  private final CountDownLatch completed = new CountDownLatch(1);

  /** Must be called when this future has completed, in any way. */
  final void releaseWaiters() {
    completed.countDown();
  }

  abstract void onTimedWait();

  abstract void onTimeout();

  @Override
  public final T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    onTimedWait();
    if (!isDone() && !completed.await(timeout, unit) && !isDone()) {
      onTimeout();
      throw new TimeoutException();
    }
    return ModuleWaits.get(this);
  }
}
