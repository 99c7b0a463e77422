package io.raftlog.rocksdb;

import java.util.concurrent.TimeUnit;

/**
 * Schedules RocksDB flushes in addition to those at the end of each write-ahead log file. Startup
 * fails if a write-ahead log record is corrupt and RocksDB has not flushed that record's changes,
 * so these flushes keep the number of unflushed records small. Owned by the reclaimer thread.
 *
 * <p>None of these additional flushes runs while the disk is full.
 */
final class TableFlushes {
  /** A flush is due when no record was written for this long. */
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The time that a record may stay unflushed before a flush is due. This is also the minimum
   * average time between two flushes, because every fourth flush causes a compaction of several
   * MiB.
   */
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The number of flushes that may follow each other less than {@link #INTERVAL_NANOS} apart. */
  private static final int BURST = 4;

  /**
   * The newest record that {@link #isDue} has seen; {@code seenNanos} is when it first saw that
   * record. Used to detect that writing has paused.
   */
  private long seenRecord;

  private long seenNanos;

  /**
   * A record that {@link #isDue} watches to measure how long records stay unflushed; {@code
   * unflushedSinceNanos} is when watching began. Once RocksDB has flushed this record, the newest
   * record is watched instead.
   */
  private long unflushedRecord;

  private long unflushedSinceNanos;

  /** The earliest time at which the rate limit allows the next flush. */
  private long earliestFlushNanos;

  TableFlushes(long nowNanos) {
    this.earliestFlushNanos = nowNanos - BURST * INTERVAL_NANOS;
  }

  /**
   * Whether to flush now. To be called about once a second.
   *
   * @param applied the number of the last write-ahead log record that was applied to RocksDB
   * @param persisted the number of the last record that RocksDB has flushed
   */
  boolean isDue(long applied, long persisted, long nowNanos) {
    if (applied != seenRecord) {
      seenRecord = applied;
      seenNanos = nowNanos;
    }
    if (persisted >= unflushedRecord) {
      unflushedRecord = applied;
      unflushedSinceNanos = nowNanos;
    }
    return applied > persisted
        && nowNanos - earliestFlushNanos >= 0
        && (nowNanos - seenNanos >= QUIET_NANOS
            || nowNanos - unflushedSinceNanos >= INTERVAL_NANOS);
  }

  /** Records that a flush has started, for the rate limit. */
  void onFlushStarted(long nowNanos) {
    long savedNanos = Math.min(nowNanos - earliestFlushNanos, (BURST - 1) * INTERVAL_NANOS);
    earliestFlushNanos = nowNanos - savedNanos + INTERVAL_NANOS;
  }
}
