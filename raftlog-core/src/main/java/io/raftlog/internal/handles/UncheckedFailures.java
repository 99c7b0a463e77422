package io.raftlog.internal.handles;

import io.raftlog.internal.support.BargingLock;
import io.raftlog.internal.support.CheckedFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Counts the failed appends of a producer or a client whose futures nobody has {@linkplain
 * CheckedFuture checked}, so that a flush or a close can report them. It keeps no reference to the
 * appends, so its size is constant. Thread-safe.
 */
final class UncheckedFailures {
  /** One call of the application. Running it records that the call's future was checked. */
  static class Call implements Runnable {
    private final UncheckedFailures failures;

    /** The call's position among its producer's calls, from 1 on. */
    private final long number;

    private volatile boolean isChecked;
    private volatile boolean hasFailed;

    /** Whether the call is included in the counts. Guarded by their lock. */
    private boolean isCounted;

    Call(UncheckedFailures failures, long number) {
      this.failures = failures;
      this.number = number;
    }

    @Override
    public final void run() {
      isChecked = true;
      if (hasFailed) {
        failures.recount(this, null);
      }
    }

    /** Must be called before the call's future fails. */
    final void countFailure(Throwable cause) {
      hasFailed = true;
      failures.recount(this, cause);
    }

    /** Whether the application learns of the call's outcome, through its future or a flush. */
    final boolean isWatched() {
      return isChecked || number <= failures.reportedUpTo;
    }
  }

  /** The counts of the producer's client, which outlive the producer; null otherwise. */
  private final @Nullable UncheckedFailures client;

  private final ReentrantLock lock = new BargingLock();

  /** The number of failed calls whose futures were not checked. */
  private long unchecked;

  /** How many of the {@link #unchecked} calls no flush or close has reported either. */
  private long unreported;

  private volatile long reportedUpTo;
  private @Nullable Throwable lastCause;
  private long lastFailedNumber;

  UncheckedFailures(@Nullable UncheckedFailures client) {
    this.client = client;
  }

  private void recount(Call call, @Nullable Throwable cause) {
    lock.lock();
    try {
      boolean counts = !call.isChecked;
      if (counts != call.isCounted) {
        call.isCounted = counts;
        int change = counts ? 1 : -1;
        unchecked += change;
        lastFailedNumber = Math.max(lastFailedNumber, call.number);
        addUnreported(call.number > reportedUpTo ? change : 0, cause);
      }
    } finally {
      lock.unlock();
    }
  }

  private void addUnreported(long change, @Nullable Throwable cause) {
    lock.lock();
    try {
      lastCause = cause == null ? lastCause : cause;
      unreported += change;
      if (client != null && change != 0) {
        client.addUnreported(change, cause);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Records that a flush or close tells the application about the calls up to a number. Has no
   * effect if a later call has failed, because the counts cannot tell the two groups apart.
   */
  void reportUpTo(long number) {
    lock.lock();
    try {
      if (number >= lastFailedNumber && number > reportedUpTo) {
        reportedUpTo = number;
        addUnreported(-unreported, null);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Returns the failure of a flush, or null if all failed futures were checked. */
  @Nullable IllegalStateException failureOfFlush(String owner) {
    lock.lock();
    try {
      return unchecked == 0 ? null : failure(owner, unchecked);
    } finally {
      lock.unlock();
    }
  }

  /** Returns the failure of a close, or null if the application knows of all failures. */
  @Nullable IllegalStateException failureOfClose(String owner) {
    lock.lock();
    try {
      return unreported == 0 ? null : failure(owner, unreported);
    } finally {
      lock.unlock();
    }
  }

  private IllegalStateException failure(String owner, long count) {
    return new IllegalStateException(
        "%s: %s appends have failed, and their futures were never checked, so their records may be missing from the log. Use Producer.send, which waits for capacity, and check flush() or each future"
            .formatted(owner, count),
        lastCause);
  }
}
