package io.raftlog.internal.support;

import io.raftlog.spi.StorageListener;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Lets one thread wait until its storage writes are durable. The storage calls the listener's
 * methods on any thread.
 */
public final class WriteWaiter implements StorageListener {
  private final Semaphore reports = new Semaphore(0);
  private final AtomicLong durableId = new AtomicLong();
  private volatile @Nullable IOException failure;
  private final String advice;

  /** Creates a waiter. {@code advice} tells the user what to do after a failure. */
  public WriteWaiter(String advice) {
    this.advice = advice;
  }

  @Override
  public void onDurable(long writeId) {
    durableId.accumulateAndGet(writeId, Math::max);
    reports.release();
  }

  @Override
  public void onFailure(long writeId, Throwable cause) {
    failure =
        new IOException(
            "the storage failed: %s; check the disk, and %s".formatted(cause, advice), cause);
    reports.release();
  }

  public void awaitDurable(long writeId) throws IOException {
    while (durableId.get() < writeId) {
      IOException failed = failure;
      if (failed != null) {
        throw failed;
      }
      try {
        reports.acquire();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("a write was interrupted; " + advice);
      }
    }
  }
}
