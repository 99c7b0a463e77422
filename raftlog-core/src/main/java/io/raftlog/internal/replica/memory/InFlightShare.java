package io.raftlog.internal.replica.memory;

import io.raftlog.internal.shared.BargingLock;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * Limits the bytes that one log has in flight. Each log has a guaranteed quota, so that no other
 * log can keep it from appending, and borrows the rest from a pool that all logs share. Any thread
 * may call this class.
 *
 * <p>A log borrows and returns capacity in chunks of {@link #PIECE_BYTES}, so that appends of
 * different logs do not contend for the pool's counter.
 */
public final class InFlightShare {
  /** The unit in which a log borrows from the pool: 1 MiB, about the size of a batch under load. */
  static final long PIECE_BYTES = 1 << 20;

  private final AtomicLong ownBytes;
  private final AtomicLong lendableBytes;
  private final ReentrantLock lock = new BargingLock();

  /** The bytes that this log has borrowed from the shared pool. Changed under the lock. */
  private volatile long borrowedBytes;

  /**
   * Creates one log's share of the node's in-flight limit.
   *
   * @param ownBytes bytes that only this log may use
   * @param lendableBytes the free bytes in the shared pool; one counter for all logs
   */
  InFlightShare(AtomicLong ownBytes, AtomicLong lendableBytes) {
    this.ownBytes = ownBytes;
    this.lendableBytes = lendableBytes;
  }

  /**
   * Whether the log may have this many bytes in flight. Borrows from the pool if the log's quota is
   * too small.
   */
  public boolean admits(long inFlightBytes) {
    return inFlightBytes - ownBytes.get() <= borrowedBytes || borrow(inFlightBytes);
  }

  private boolean borrow(long inFlightBytes) {
    lock.lock();
    try {
      long before = borrowedBytes;
      long missing = inFlightBytes - ownBytes.get() - before;
      while (missing > 0) {
        long left = lendableBytes.get();
        if (left < missing) {
          return false;
        }
        long borrowed = Math.min(left, Math.max(missing, PIECE_BYTES));
        if (lendableBytes.compareAndSet(left, left - borrowed)) {
          borrowedBytes = before + borrowed;
          return true;
        }
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the borrowed bytes that the appends in flight do not need, or all of them if the log's
   * quota is enough.
   */
  public void giveBack(LongSupplier inFlightBytes) {
    if (borrowedBytes == 0) {
      return;
    }
    lock.lock();
    try {
      long before = borrowedBytes;
      borrowedBytes = needed(inFlightBytes.getAsLong(), before);
      // Read the in-flight bytes again, to cover a concurrent append that was admitted under the
      // old limit. Such an append has added its bytes by now.
      long after = Math.max(borrowedBytes, needed(inFlightBytes.getAsLong(), before));
      borrowedBytes = after;
      lendableBytes.addAndGet(before - after);
    } finally {
      lock.unlock();
    }
  }

  private long needed(long inFlightBytes, long borrowed) {
    long beyondOwn = inFlightBytes - ownBytes.get();
    return beyondOwn <= 0 ? 0 : Math.min(borrowed, beyondOwn + PIECE_BYTES);
  }
}
