package io.raftlog.internal.consumer.failures;

import io.raftlog.ConsumeOptions;
import io.raftlog.internal.consumer.call.Timings;
import java.time.Duration;

/**
 * The maximum number of records in a slice's next handler call. Used by the slice's {@code
 * Delivery} until that ends or is abandoned, and otherwise by the serial tasks of its {@code
 * GroupConsumer}.
 *
 * <p>A failure sets the limit to one record, and each successful call doubles it. That isolates a
 * bad record, and recovers from a temporary fault in a few calls. A slow failure, such as a
 * deadlock or a timeout, is too expensive to repeat at each size. The limit then stays at one for
 * the records of the failed batch, unless that takes much longer than the failure did.
 *
 * <p>The size of a batch can itself cause a failure, such as a deadlock or a rejected request. The
 * size is blamed if a second batch fails before a batch as large as the first has succeeded. The
 * limit then stays below that size for a while, or until a record fails alone and so explains the
 * failures.
 *
 * <p>A batch is <i>large</i> if it exceeds the slice's share of {@link ConsumeOptions#MAX_BATCH}. A
 * handler with a timeout gets large batches only if its last call shows that they fit. A handler
 * may also have a timeout of its own, so the size is blamed immediately if a large batch fails
 * slowly or is postponed. A postponed batch is also large if it exceeds the slice's share of {@link
 * #MAX_BATCH_BYTES}.
 */
public final class BatchLimit {
  /** The maximum size of the keys, headers and payloads in a batch of several records. */
  public static final int MAX_BATCH_BYTES = 4 << 20;

  /**
   * The number of successful calls for which a cap lasts. It starts low, because two failures may
   * be a coincidence, and quadruples whenever the size is blamed.
   */
  private static final int MIN_CAPPED_CALLS = 4;

  private static final int MAX_CAPPED_CALLS = 1_024;

  /** After an expensive failure, the cap lasts this many times as long as the failed call. */
  private static final int LOST_TIME_FACTOR = 32;

  /** After a slow failure, single calls may take this many times as long as the failed call. */
  private static final int SINGLE_FACTOR = 2;

  /** A failed batch up to this size is redelivered singly, because doubling would save little. */
  static final int SMALL_BATCH = 8;

  private final int maxRecords;

  /** The intended maximum duration of a call, which is half of the handler's timeout. */
  private final long targetNanos;

  /**
   * The size above which a batch is large. Without this lower bound, a timeout would reduce the
   * batches of a handler with a high fixed cost to one record.
   */
  private final int shareRecords;

  private final long shareBytes;

  private int records;

  /** The size of the last failed batch, or 0 if that size is no longer suspected. */
  private int failedRecords;

  /** The shortest successful call since the last failure, as the cost of a single record. */
  private long shortestCallNanos;

  /** The limit stays at one until successful calls have used up either of these amounts. */
  private int singleCalls;

  private long singleNanos;

  /** Bounds the limit until successful calls have used up both of the following amounts. */
  private int cap;

  private long cappedCalls;
  private long cappedNanos;

  /** The initial value of {@link #cappedCalls} for the last cap, or 0 if there was none. */
  private int callsPerCap;

  public BatchLimit(int maxRecords, ConsumeOptions options) {
    this.maxRecords = maxRecords;
    this.targetNanos = options.handlerTimeout().map(Duration::toNanos).orElse(0L) / 2;
    this.shareRecords = ConsumeOptions.MAX_BATCH / options.slices();
    this.shareBytes = MAX_BATCH_BYTES / options.slices();
    this.records = targetNanos == 0 ? maxRecords : Math.min(maxRecords, shareRecords);
  }

  public int records() {
    return records;
  }

  public void callSucceeded(int size, long nanos) {
    shortestCallNanos = Math.min(shortestCallNanos, nanos);
    int next = 2 * records;
    if (singleCalls > 0) {
      // Count only the shortest duration, because this call may have waited for another's locks.
      singleNanos -= shortestCallNanos;
      singleCalls = singleNanos > 0 ? singleCalls - 1 : 0;
      next = singleCalls > 0 ? 1 : failedRecords;
    } else {
      cappedCalls--;
    }
    cappedNanos -= nanos;
    if (size >= failedRecords) {
      clearSuspicion();
    }
    int allowed = cappedCalls > 0 || cappedNanos > 0 ? cap : maxRecords;
    int fitting =
        targetNanos == 0 ? maxRecords : (int) ((double) size * targetNanos / Math.max(1, nanos));
    records = Math.min(Math.min(next, allowed), Math.max(shareRecords, fitting));
  }

  /** Records that a call with several records has thrown or timed out. */
  public void batchFailed(int size, long nanos) {
    boolean isSlow = nanos >= Timings.SLOW_HANDLER_NANOS;
    boolean isSmall = size <= SMALL_BATCH;
    if (failedRecords > 0 && nanos >= Timings.TICK_NANOS && nanos / size / 2 > shortestCallNanos) {
      // A call that took far longer than its records would take one at a time was stuck, as in a
      // deadlock. Half the size may get stuck too, and each further try is expensive.
      capAt(1, nanos);
    } else if (isSlow && size > shareRecords) {
      capAt(Math.max(shareRecords, size / 2), nanos);
    } else if (failedRecords > 0) {
      capAt(size / 2, 0);
    }
    failedRecords = size;
    singleCalls = isSmall || isSlow ? size : 0;
    singleNanos = isSmall ? Long.MAX_VALUE : SINGLE_FACTOR * nanos;
    shortestCallNanos = Long.MAX_VALUE;
    records = 1;
  }

  /** Records that the handler has asked to get a batch again later. That batch gains no records. */
  public void batchPostponed(int size, long bytes, long nanos) {
    long fitting = Math.max(1, size * shareBytes / Math.max(1, bytes));
    int share = (int) Math.min(shareRecords, fitting);
    records = size;
    if (size > share) {
      shrink(size, Math.max(share, size / 2), nanos);
    }
  }

  /** Records that the handler has accepted the first records of a batch, and postponed the next. */
  public void recordPostponed(int accepted) {
    // The record's place in its batch may be chance, so the cap lasts only the minimum number of
    // calls. A longer cap would last until the next postponed record, which would lower it again.
    callsPerCap = 0;
    shrink(accepted + 1, accepted, 0);
  }

  private void shrink(int postponedSize, int nextSize, long lostNanos) {
    records = nextSize;
    capAt(nextSize, lostNanos);
    failedRecords = postponedSize;
  }

  private void capAt(int size, long lostNanos) {
    cap = size;
    cappedNanos = Math.min(LOST_TIME_FACTOR * lostNanos, Timings.PROBATION_NANOS);
    // Failures without a success between them are one outage, and do not prolong the cap.
    if (cappedCalls < callsPerCap || callsPerCap == 0) {
      callsPerCap = Math.min(Math.max(MIN_CAPPED_CALLS, 4 * callsPerCap), MAX_CAPPED_CALLS);
    }
    cappedCalls = callsPerCap;
  }

  /** Records that a record has failed alone. It stays alone, so that each retry uses an attempt. */
  public void recordFailed() {
    clearSuspicion();
    records = 1;
  }

  private void clearSuspicion() {
    failedRecords = 0;
    singleCalls = 0;
    cappedCalls = 0;
    cappedNanos = 0;
    callsPerCap = 0;
  }
}
