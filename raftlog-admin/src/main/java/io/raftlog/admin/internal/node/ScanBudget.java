package io.raftlog.admin.internal.node;

import io.raftlog.LogRecord;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * Limits the duration of a scan, and the number and size of the records that it keeps. Owned by a
 * request's thread.
 */
public final class ScanBudget {
  /** The maximum number of offsets that one request scans in one log. */
  public static final int MAX_OFFSETS = 100_000;

  private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long MAX_KEPT_BYTES = 4 << 20;

  private final long deadlineNanos;
  private int recordsLeft;
  private long bytesLeft = MAX_KEPT_BYTES;

  public ScanBudget(AdminCall request) {
    deadlineNanos = System.nanoTime() + Math.min(MAX_NANOS, request.remaining().toNanos() / 4);
    recordsLeft = request.limit();
  }

  public void keep(LogRecord record) {
    recordsLeft--;
    bytesLeft -= sizeOf(record);
  }

  public boolean isSpent() {
    return recordsLeft <= 0 || bytesLeft <= 0 || System.nanoTime() - deadlineNanos >= 0;
  }

  public static long sizeOf(LogRecord record) {
    ByteBuffer key = record.key();
    return record.headers().stream().mapToLong(header -> header.value().remaining()).sum()
        + record.payload().remaining()
        + (key == null ? 0 : key.remaining());
  }
}
