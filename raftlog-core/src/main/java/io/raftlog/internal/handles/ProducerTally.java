package io.raftlog.internal.handles;

import io.raftlog.NodeClosedException;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.shared.RateLimit;
import org.jspecify.annotations.Nullable;

/**
 * Counts one producer's unacknowledged records, so that a closing client can flush them. Also logs
 * a warning with the number of records that failed because of a close, or were rejected for
 * backpressure and are therefore missing from a flush. Guarded by the producer's lock.
 */
final class ProducerTally {
  private final ProducerLog log;
  private final ProducerId producer;
  private final @Nullable UnflushedRecords unflushed;
  private final RateLimit backpressureWarnings = RateLimit.forWarnings();
  private final RateLimit waitWarnings = RateLimit.forWarnings();

  /** The appends that were rejected for backpressure since the last warning about them. */
  private long rejected;

  /** Whether the rate limit has suppressed the last flush's warning, which the close then logs. */
  private boolean isWarningSuppressed;

  private long pending;
  private long abandoned;
  private boolean isClosed;
  private boolean areRecordsStored;

  ProducerTally(ProducerLog log, ProducerId producer) {
    this.log = log;
    this.producer = producer;
    this.unflushed = log.unflushed();
  }

  /**
   * Returns the exception with which a new append must be rejected: {@code cause} if it is not
   * null, or else the rejection of a closing client. Returns null if the append may proceed.
   */
  @Nullable RuntimeException rejection(@Nullable RuntimeException cause) {
    return cause != null || unflushed == null ? cause : unflushed.rejection();
  }

  /** Records that the owner keeps its records, so that a close cannot lose them. */
  void markRecordsAsStored() {
    areRecordsStored = true;
  }

  void add(int records) {
    pending += records;
    if (unflushed != null) {
      unflushed.add(records);
    }
  }

  void remove(int records, @Nullable Throwable failure) {
    pending -= records;
    if (unflushed != null) {
      unflushed.remove(records, failure);
    }
    if (failure != null && (isClosed || failure instanceof NodeClosedException)) {
      abandoned += records;
    }
    if (pending == 0) {
      logAbandoned();
    }
  }

  /** Called when the producer ends. After a close, every further failure counts as abandoned. */
  void ended(RuntimeException cause) {
    if (!isClosed && cause instanceof NodeClosedException) {
      isClosed = true;
      logAbandoned();
      if (isWarningSuppressed) {
        warnOfBackpressure();
      }
    }
  }

  /** Counts an append that was rejected for backpressure, unless {@code whenRoom} retries it. */
  void addBackpressure() {
    if (!CapacityWaiters.isCallerRetrying()) {
      rejected++;
    }
  }

  /**
   * Warns of the rejected appends at a flush. The flush must not fail, because the application may
   * have retried them.
   */
  void logBackpressure() {
    isWarningSuppressed = rejected > 0;
    if (rejected > 0 && backpressureWarnings.isDue(System.nanoTime())) {
      warnOfBackpressure();
    }
  }

  private void warnOfBackpressure() {
    log.warn(
        "producer \"%s\" has rejected %s appends with BackpressureException, and flush() does not cover them. Their records are missing unless you retried them; use send(), which waits for capacity"
            .formatted(producer, rejected));
    rejected = 0;
    isWarningSuppressed = false;
  }

  /** Warns of a {@code send} that found no capacity on a thread that must not block. */
  void logUnableToWait(IllegalStateException cause) {
    if (waitWarnings.isDue(System.nanoTime())) {
      log.warn(
          "producer \"%s\" has rejected a send for lack of capacity, so the next flush() fails: %s"
              .formatted(producer, cause.getMessage()));
    }
  }

  private void logAbandoned() {
    if (abandoned > 0 && !areRecordsStored) {
      log.warn(
          "producer \"%s\" was closed and abandoned %s unacknowledged records, which may be missing from the log; wait for flush() before closing"
              .formatted(producer, abandoned));
      abandoned = 0;
    }
  }
}
