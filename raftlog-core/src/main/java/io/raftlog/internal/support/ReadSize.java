package io.raftlog.internal.support;

import java.util.concurrent.TimeUnit;

/**
 * Decides how many records a client's subscriber reads at a time. A subscriber that handles its
 * records quickly gets larger reads, so that bandwidth limits its rate instead of the round-trip
 * time. Not thread-safe; each subscriber has its own instance.
 */
public final class ReadSize {
  /**
   * The maximum number of records per read. The objects of this many empty records occupy 4 MiB of
   * heap.
   */
  private static final int MAX_RECORDS = 32_768;

  private static final int GROWTH = 4;
  private static final long FAST_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final int minRecords;
  private int records;

  public ReadSize(int minRecords) {
    this.minRecords = minRecords;
    this.records = minRecords;
  }

  public int records() {
    return records;
  }

  /** Adapts the size to the time that the subscriber needed for the records of one read. */
  public void handled(int count, long nanos) {
    long fitting =
        Math.min(
            (long) GROWTH * Math.max(count, records / GROWTH),
            count * FAST_NANOS / Math.max(1, nanos));
    records = (int) Math.max(minRecords, Math.min(MAX_RECORDS, fitting));
  }
}
