package io.raftlog.rocksdb;

import java.util.concurrent.TimeUnit;

/**
 * Decides when RocksDB writes its tables although no file of the write-ahead log is full. A start
 * needs every record that the tables lack intact, so these records are kept few. Owned by the
 * reclaimer thread.
 */
final class TableFlushes {
  /** A flush is due when no record was written for this long. */
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * A flush is due when the tables have lacked a record for this long. This is also the shortest
   * average time between two flushes, since every fourth one causes a compaction of some MiB.
   */
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** How many flushes may follow each other sooner. */
  private static final int BURST = 4;

  /** The last record at the last call, and when it was first seen. */
  private long seenRecord;

  private long seenNanos;

  /** A record that the tables lack, and when it was first seen. */
  private long lackedRecord;

  private long lackedNanos;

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
    if (persisted >= lackedRecord) {
      lackedRecord = applied;
      lackedNanos = nowNanos;
    }
    return applied > persisted
        && nowNanos - allowedNanos >= 0
        && (nowNanos - seenNanos >= QUIET_NANOS || nowNanos - lackedNanos >= INTERVAL_NANOS);
  }

  /** Counts a flush. */
  void begun(long nowNanos) {
    long savedNanos = Math.min(nowNanos - allowedNanos, (BURST - 1) * INTERVAL_NANOS);
    allowedNanos = nowNanos - savedNanos + INTERVAL_NANOS;
  }
}
