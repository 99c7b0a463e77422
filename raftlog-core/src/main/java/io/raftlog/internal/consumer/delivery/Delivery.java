package io.raftlog.internal.consumer.delivery;

import io.raftlog.BackpressureException;
import io.raftlog.LogRecord;
import io.raftlog.RetryLaterException;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.consumer.writes.HandlerWrites;
import io.raftlog.internal.consumer.writes.MissingLogs;
import io.raftlog.internal.consumer.writes.WriteFaults;
import io.raftlog.internal.shared.Causes;
import io.raftlog.internal.shared.writes.HandlerScope;
import io.raftlog.internal.shared.writes.WriteOwner;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * Passes the next buffered records of a slice to the handler, on a handler thread.
 *
 * <ol>
 *   <li>The thread makes one call after another, and does not wait for the {@link HandlerWrites}
 *       that they begin. It stops at a failure, or at a record that must wait for a write.
 *   <li>A call <i>settles</i> when it has returned, and its writes and all earlier calls have
 *       succeeded. Only then does the slice advance past its records.
 *   <li>The delivery ends when its thread has returned and no write is pending. The first failed
 *       call then decides what follows, and the later calls are redelivered.
 * </ol>
 *
 * <p>The consumer monitors the delivery, and may abandon it, for example after a timeout. A lock
 * ensures that an abandoned delivery never advances the slice, and that an interrupt reaches only
 * the handler call for which it was meant.
 */
final class Delivery {
  /**
   * A call of the handler that is running.
   *
   * @param waitedNanos for how long the delivery had waited for logs before the call
   */
  record Running(SliceBatch batch, long sinceNanos, long waitedNanos) {}

  /**
   * A call of the handler that has thrown, or whose write has failed.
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

  /**
   * A call that has ended, and has not settled.
   *
   * @param writesEnd the number that follows the call's last write
   */
  private record Ended(
      SliceBatch batch, long nanos, long nextOffset, long writesEnd, @Nullable Failed thrown) {}

  final long queuedNanos;
  final HandlerWrites writes;

  /**
   * Whether a call has exceeded the handler's timeout. Used only by the consumer's serial tasks.
   */
  boolean hasTimedOut;

  private final ConsumeCall call;
  private final Slice slice;
  private final List<LogRecord> records;
  private final MissingLogs missingLogs;

  /** The offset at which the slice continues after all these records. */
  private final long endOffset;

  /** The attempt for the first record. The later records have not failed yet. */
  private final int firstAttempt;

  /** How often the first record has failed in a row, with or without using an attempt. */
  private final int firstFailures;

  private final ReentrantLock lock = new ReentrantLock();
  private final ArrayDeque<Ended> unsettled = new ArrayDeque<>(1);
  private volatile @Nullable Running running;
  private volatile @Nullable Runnable interrupt;
  private volatile boolean hasReturned;
  private boolean isAbandoned;
  private int settledCalls;
  private @Nullable Running oldestUnsettled;

  /** Written before {@link #running}, which publishes it. */
  private long lastCalledOffset = -1;

  /** When the consumer first saw that the slice is retired. Used only by its serial tasks. */
  private OptionalLong retiredNanos = OptionalLong.empty();

  /** Creates a delivery. {@code wakeUp} runs when it ends after its thread has returned. */
  Delivery(
      ConsumeCall call,
      Slice slice,
      List<LogRecord> records,
      MissingLogs missingLogs,
      Runnable wakeUp) {
    this.call = call;
    this.slice = slice;
    this.records = records;
    this.missingLogs = missingLogs;
    this.endOffset = slice.offsetAfter(records.size());
    this.firstAttempt = slice.attempts.failedAttempts(records.get(0).offset()) + 1;
    this.firstFailures = slice.attempts.consecutiveFailures(records.get(0).offset());
    this.queuedNanos = call.nowNanos();
    this.writes =
        new HandlerWrites(
            call.ports().threads(),
            slice.count == 1,
            () -> {
              if (hasReturned) {
                wakeUp.run();
              }
            });
  }

  /**
   * Delivers the records. Stops at the first failure, and marks the slice for release when the
   * consumer no longer owns it.
   *
   * @param mayHandle tests whether the consumer may start a handler call at the given time
   * @param mustYield tests whether the remaining records must wait
   * @param onHandled receives the number of records whenever calls have settled
   */
  void run(LongPredicate mayHandle, LongPredicate mustYield, IntConsumer onHandled) {
    WriteOwner outer = HandlerScope.replace(writes);
    try {
      interrupt = call.ports().threads().interrupter();
      long batchFrom = slice.batchFrom();
      for (int from = 0; from < records.size(); ) {
        long now = call.nowNanos();
        if (slice.isRetired() || !mayHandle.test(now) || slice.claim.isReplaced()) {
          slice.retire(Slice.RetireReason.LOST);
          return;
        }
        int limit = slice.batchLimit.records();
        int to = Math.min(records.size(), from + limit);
        // Leave a partial batch to the next delivery, which fills it from later reads.
        if (from > 0 && (to - from < limit || mustYield.test(now) || mustSettle())) {
          return;
        }
        List<LogRecord> part =
            to - from == 1 ? List.of(records.get(from)) : List.copyOf(records.subList(from, to));
        boolean isRepeated = part.get(0).offset() <= slice.withheldOffset;
        if (!writes.tryBeginCall(part, from == 0 ? firstAttempt : 1, isRepeated)) {
          return;
        }
        SliceBatch batch = new SliceBatch(call, part, slice, batchFrom, writes);
        long nextOffset = to < records.size() ? records.get(to).offset() : endOffset;
        lastCalledOffset = batch.lastOffset();
        Running current = new Running(batch, now, writes.waitedNanos());
        running = current;
        Failed thrown = handle(current, mayHandle);
        if (!tryEnd(current, nextOffset, thrown, onHandled) || thrown != null) {
          return;
        }
        batchFrom = batch.lastOffset() + 1;
        from = to;
      }
    } finally {
      var unused = HandlerScope.replace(outer);
      lock.lock();
      try {
        running = null;
        hasReturned = true;
      } finally {
        lock.unlock();
      }
      call.ports().threads().clearInterrupt();
    }
  }

  /**
   * Whether the next call must wait until the earlier calls have settled. A record that has failed
   * before may fail again, and each retry would then repeat the later calls. A call with an
   * external store needs the confirmed offset of the previous call.
   */
  private boolean mustSettle() {
    if (writes.count() == 0) {
      return false;
    }
    long position = slice.position();
    boolean isRetry =
        position <= records.get(0).offset() && (firstAttempt > 1 || firstFailures > 0);
    return isRetry || (position <= lastCalledOffset && call.store().isPresent()) || isWindowFull();
  }

  private boolean isWindowFull() {
    lock.lock();
    try {
      return unsettled.size() >= slice.window.calls();
    } finally {
      lock.unlock();
    }
  }

  /** Calls the handler. Returns its failure, or null. */
  private @Nullable Failed handle(Running current, LongPredicate mayHandle) {
    Throwable thrown;
    try {
      call.handling().handler().handle(current.batch);
      thrown = writes.givenUp();
    } catch (Throwable e) {
      thrown = e;
    } finally {
      MDC.clear(); // The entries describe this call's records only.
    }
    if (thrown == null) {
      return null;
    }
    RetryLaterException later = waitAfter(thrown, current.batch, writes.awaitedLog());
    long now = call.nowNanos();
    boolean isReleasing = slice.isRetired() || !mayHandle.test(now);
    boolean mayRetry = later != null || mayRetry(thrown);
    return new Failed(current.batch, ownNanos(current, now), thrown, mayRetry, later, isReleasing);
  }

  /**
   * Returns the wait after the handler or a callback has thrown, or null if that uses an attempt.
   */
  private @Nullable RetryLaterException waitAfter(
      Throwable thrown, SliceBatch batch, @Nullable String awaitedLog) {
    RetryLaterException later = findRetryLater(thrown);
    return later != null || missingLogs.isLongMissing(thrown, writes.logOfFailure(thrown))
        ? later
        : faults(batch).ofHandler(thrown, awaitedLog, writes.slowLog() != null);
  }

  private @Nullable RetryLaterException waitAfter(HandlerWrites.Failure failure, SliceBatch batch) {
    if (failure.isOfCallback()) {
      // Only a slow log excuses a timeout. One that a healthy log cannot meet would recur forever.
      return waitAfter(failure.cause(), batch, writes.slowLog());
    }
    return missingLogs.isLongMissing(failure.cause(), failure.logId())
        ? null
        : faults(batch).ofWrite(failure.logId(), failure.cause());
  }

  private WriteFaults faults(SliceBatch batch) {
    int failures = batch.firstOffset() == records.get(0).offset() ? firstFailures : 0;
    return new WriteFaults(
        Duration.ofNanos(Timings.WRITE_BACKOFF.delayNanos(failures)), writes.hasLostProducer());
  }

  /** Records the end of a call, and settles calls. Returns false if the call was abandoned. */
  private boolean tryEnd(
      Running current, long nextOffset, @Nullable Failed thrown, IntConsumer onHandled) {
    int settled;
    lock.lock();
    try {
      running = null;
      // Clear the interrupt flag, because a leftover interrupt would make the next handler call
      // fail.
      call.ports().threads().clearInterrupt();
      if (isAbandoned) {
        return false;
      }
      long nanos = ownNanos(current, call.nowNanos());
      if (thrown == null && writes.count() == 0) {
        settled = advance(current.batch, nanos, nextOffset);
      } else {
        unsettled.add(new Ended(current.batch, nanos, nextOffset, writes.count(), thrown));
        settled = settleLocked();
      }
    } finally {
      lock.unlock();
    }
    if (settled > 0) {
      onHandled.accept(settled);
    }
    return true;
  }

  /** Moves the slice past the calls that have settled, and returns the number of their records. */
  int settle() {
    if (writes.count() == 0) {
      return 0;
    }
    lock.lock();
    try {
      return isAbandoned ? 0 : settleLocked();
    } finally {
      lock.unlock();
    }
  }

  private int settleLocked() {
    int settled = 0;
    for (Ended next = unsettled.peek(); next != null && hasSucceeded(next); ) {
      settled += advance(next.batch, next.nanos, next.nextOffset);
      unsettled.remove();
      settledCalls++;
      oldestUnsettled = null;
      next = unsettled.peek();
    }
    return settled;
  }

  private int advance(SliceBatch batch, long nanos, long nextOffset) {
    slice.batchLimit.callSucceeded(batch.size(), nanos);
    slice.batchHandled(batch.lastOffset(), nextOffset);
    return batch.size();
  }

  private boolean hasSucceeded(Ended ended) {
    return ended.thrown == null && writes.haveSucceededBefore(ended.writesEnd);
  }

  /**
   * Ends the delivery, which then never advances the slice again. Returns the failure of the first
   * call that has not settled, or null if it has none so far.
   */
  @Nullable Failed end() {
    Ended first;
    lock.lock();
    try {
      isAbandoned = true;
      first = unsettled.peek();
    } finally {
      lock.unlock();
    }
    writes.release();
    if (first == null) {
      slice.window.succeeded(settledCalls);
      return null;
    }
    HandlerWrites.Failure write = writes.failureBefore(first.writesEnd);
    if (write != null && write.cause() instanceof HandlerWrites.WithheldWrites) {
      slice.withheldOffset = first.batch.lastOffset();
    }
    if (write != null
        && Causes.of(write.cause()).anyMatch(BackpressureException.class::isInstance)) {
      slice.window.overflowed(settledCalls);
    }
    Failed thrown = first.thrown;
    if (write == null) {
      return thrown == null ? null : maybeBlameSlowWrite(thrown);
    }
    if (thrown != null && findRetryLater(thrown.cause) != null) {
      return thrown;
    }
    RetryLaterException later = waitAfter(write, first.batch);
    if (later == null && thrown != null) {
      return thrown;
    }
    boolean mayRetry = later != null || mayRetry(write.cause());
    return new Failed(first.batch, first.nanos, write.cause(), mayRetry, later, slice.isRetired());
  }

  /**
   * A handler's very short wait for a write looks like another service's timeout. If the write has
   * then taken long, its log had an outage.
   */
  private Failed maybeBlameSlowWrite(Failed thrown) {
    String slowLog = writes.slowLog();
    RetryLaterException later =
        thrown.later == null && slowLog != null
            ? faults(thrown.batch).ofTimeout(thrown.cause, slowLog)
            : null;
    return later == null
        ? thrown
        : new Failed(thrown.batch, thrown.nanos, thrown.cause, true, later, thrown.wasReleasing);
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

  /**
   * Returns for how long a call has been running, without the time in which it waited for a log.
   */
  long ownNanos(Running current, long nowNanos) {
    long waitedNanos = writes.waitedNanos() - current.waitedNanos;
    // The wait has its own readings of the clock, so it can exceed the call's duration.
    return Math.max(0, nowNanos - current.sinceNanos - waitedNanos);
  }

  /** Stops waiting for writes once the slice has been retired for long enough. */
  void maybeRelease(long nowNanos, boolean isOverdue) {
    retiredNanos = OptionalLong.of(retiredNanos.orElse(nowNanos));
    if (isOverdue || nowNanos - retiredNanos.getAsLong() >= Timings.LAST_WRITE_NANOS) {
      writes.release();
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

  /**
   * Returns the oldest call that has not settled, once the handler's thread has returned, or null.
   * The call's own time continues from this method's first result, because its callbacks may have
   * queued behind those of earlier calls until then.
   */
  @Nullable Running oldestUnsettled(long nowNanos) {
    lock.lock();
    try {
      Ended first = hasReturned ? unsettled.peek() : null;
      if (first != null && oldestUnsettled == null) {
        oldestUnsettled = new Running(first.batch, nowNanos - first.nanos, writes.waitedNanos());
      }
      return oldestUnsettled;
    } finally {
      lock.unlock();
    }
  }

  boolean hasThread() {
    return interrupt != null;
  }

  boolean hasCalledHandler() {
    return lastCalledOffset >= 0;
  }

  long lastCalledOffset() {
    return lastCalledOffset;
  }

  @Nullable Running running() {
    return running;
  }

  /** Whether the handler's thread is free again. */
  boolean hasReturned() {
    return hasReturned;
  }

  /** Whether nothing is left to wait for. */
  boolean isDone() {
    return hasReturned && (writes.isReleased() || !writes.isPending());
  }
}
