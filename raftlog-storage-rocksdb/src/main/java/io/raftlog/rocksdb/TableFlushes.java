package io.raftlog.rocksdb;

import java.util.concurrent.TimeUnit;

/**
 * Schedules RocksDB flushes in addition to those at the end of each write-ahead log file. Startup
 * fails if an unflushed record is corrupt, so the number of such records is kept small. Owned by
 * the reclaimer thread.
 */
final class TableFlushes {
  /** A flush is due when no record was written for this long. */
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * A flush is due when a record has been unflushed for this long. This is also the shortest
   * average time between two flushes, since every fourth one causes a compaction of some MiB.
   */
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The number of flushes that may run in a burst, less than the interval apart. */
  private static final int BURST = 4;

  /** The last record at the last call, and when it was first seen. */
  private long seenRecord;

  private long seenNanos;

  /** An unflushed record, and when it was first seen. */
  private long unflushedRecord;

  private long unflushedSinceNanos;

  /** Before this time no flush is due. */
  private long allowedNanos;

  TableFlushes(long nowNanos) {
    this.allowedNanos = nowNanos - BURST * INTERVAL_NANOS;
  }

  /**
   * Whether to flush now. To be called about once a second.
   *
   * @param applied the last record in RocksDB's memory
   * @param persisted the last record in its tables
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
        && nowNanos - allowedNanos >= 0
        && (nowNanos - seenNanos >= QUIET_NANOS
            || nowNanos - unflushedSinceNanos >= INTERVAL_NANOS);
  }

  /** Records that a flush has started, for the rate limit. */
  void begun(long nowNanos) {
    long savedNanos = Math.min(nowNanos - allowedNanos, (BURST - 1) * INTERVAL_NANOS);
    allowedNanos = nowNanos - savedNanos + INTERVAL_NANOS;
  }
}
