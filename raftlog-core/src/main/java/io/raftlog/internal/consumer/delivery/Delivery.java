package io.raftlog.internal.consumer.delivery;

import io.raftlog.LogRecord;
import io.raftlog.RetryLaterException;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.shared.Causes;
import io.raftlog.internal.support.CurrentAttempt;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * Passes the next buffered records of a slice to the handler, on a handler thread. The consumer
 * monitors the delivery, and may abandon it, for example after a timeout. A lock ensures that an
 * abandoned delivery never advances the slice, and that an interrupt reaches only the handler call
 * for which it was meant.
 */
final class Delivery {
  /** A call of the handler that is running. */
  record Running(SliceBatch batch, long sinceNanos) {}

  /**
   * A call of the handler that has thrown.
   *
   * @param nanos the duration of the call
   * @param wasReleasing whether the consumer had already begun to release the slice
   */
  record Failed(
      SliceBatch batch,
      long nanos,
      Throwable cause,
      boolean mayRetry,
      @Nullable RetryLaterException later,
      boolean wasReleasing) {}

  final long queuedNanos;

  private final ConsumeCall call;
  private final Slice slice;
  private final List<LogRecord> records;

  /** The offset at which the slice continues after all these records. */
  private final long endOffset;

  /** The attempt for the first record. The later records have not failed yet. */
  private final int firstAttempt;

  private final ReentrantLock lock = new ReentrantLock();
  private volatile @Nullable Running running;
  private volatile @Nullable Runnable interrupt;
  private volatile @Nullable Failed failed;
  private volatile boolean hasCalledHandler;
  private volatile boolean isDone;
  private boolean isAbandoned;

  Delivery(ConsumeCall call, Slice slice, List<LogRecord> records) {
    this.call = call;
    this.slice = slice;
    this.records = records;
    this.endOffset = slice.offsetAfter(records.size());
    this.firstAttempt = slice.attempts.failedAttempts(records.get(0).offset()) + 1;
    this.queuedNanos = call.nowNanos();
  }

  /**
   * Delivers the records. Stops at the first failure, and marks the slice for release when the
   * consumer no longer owns it.
   *
   * @param mayHandle tests whether the consumer may start a handler call at the given time
   * @param mustYield tests whether the remaining records must wait
   * @param onHandled receives the number of records of each successful handler call
   */
  void run(LongPredicate mayHandle, LongPredicate mustYield, IntConsumer onHandled) {
    try {
      interrupt = call.ports().threads().interrupter();
      for (int from = 0; from < records.size(); ) {
        long now = call.nowNanos();
        if (slice.isRetired() || !mayHandle.test(now) || slice.claim.isReplaced()) {
          slice.retire(Slice.RetireReason.LOST);
          return;
        }
        int limit = slice.batchLimit.records();
        int to = Math.min(records.size(), from + limit);
        // Leave a partial batch to the next delivery, which fills it from later reads.
        if (from > 0 && (to - from < limit || mustYield.test(now))) {
          return;
        }
        List<LogRecord> part =
            to - from == 1 ? List.of(records.get(from)) : List.copyOf(records.subList(from, to));
        SliceBatch batch = new SliceBatch(call, part, slice);
        long nextOffset = to < records.size() ? records.get(to).offset() : endOffset;
        hasCalledHandler = true;
        CurrentAttempt.set(from == 0 ? firstAttempt : 1);
        running = new Running(batch, now);
        if (!tryHandle(batch, now, mayHandle) || !tryAdvance(batch, now, nextOffset)) {
          return;
        }
        onHandled.accept(to - from);
        from = to;
      }
    } finally {
      lock.lock();
      try {
        running = null;
        isDone = true;
      } finally {
        lock.unlock();
      }
      call.ports().threads().clearInterrupt();
      CurrentAttempt.clear();
    }
  }

  private boolean tryHandle(SliceBatch batch, long sinceNanos, LongPredicate mayHandle) {
    try {
      call.handling().handler().handle(batch);
      return true;
    } catch (Throwable e) {
      RetryLaterException later = findRetryLater(e);
      long now = call.nowNanos();
      boolean isReleasing = slice.isRetired() || !mayHandle.test(now);
      failed =
          new Failed(batch, now - sinceNanos, e, later != null || mayRetry(e), later, isReleasing);
      return false;
    } finally {
      MDC.clear(); // The entries describe this call's records only.
    }
  }

  /** Moves the slice past a successful call, unless the call was abandoned. */
  private boolean tryAdvance(SliceBatch batch, long sinceNanos, long nextOffset) {
    lock.lock();
    try {
      running = null;
      // Clear the interrupt flag, because a leftover interrupt would make the next handler call
      // fail.
      call.ports().threads().clearInterrupt();
      if (isAbandoned) {
        return false;
      }
      slice.batchLimit.callSucceeded(batch.size(), call.nowNanos() - sinceNanos);
      slice.batchHandled(batch.lastOffset(), nextOffset);
      return true;
    } finally {
      lock.unlock();
    }
  }

  static @Nullable RetryLaterException findRetryLater(Throwable thrown) {
    return Causes.of(thrown)
        .filter(RetryLaterException.class::isInstance)
        .map(RetryLaterException.class::cast)
        .findFirst()
        .orElse(null);
  }

  private boolean mayRetry(Throwable failure) {
    try {
      return call.options().retryIf().test(failure);
    } catch (Throwable e) {
      return true; // a faulty predicate must not send the record to the dead-letter log
    }
  }

  /** Abandons a running handler call. Returns false if the call has already finished. */
  // The comparison is by identity, to check that the same handler call is still running.
  @SuppressWarnings("ReferenceEquality")
  boolean tryAbandon(Running slow, boolean interrupts) {
    lock.lock();
    try {
      isAbandoned = running == slow;
      if (isAbandoned && interrupts) {
        Objects.requireNonNull(interrupt).run();
      }
      return isAbandoned;
    } finally {
      lock.unlock();
    }
  }

  boolean hasThread() {
    return interrupt != null;
  }

  boolean hasCalledHandler() {
    return hasCalledHandler;
  }

  @Nullable Running running() {
    return running;
  }

  boolean isDone() {
    return isDone;
  }

  @Nullable Failed failed() {
    return failed;
  }
}
