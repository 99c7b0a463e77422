package io.raftlog.internal.replica.tables;

import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Ranges of committed offsets that are known to hold only internal records, trimmed or not. They
 * come from the entries applied since the start, and from reads. An offset outside of them may be
 * internal too. Any thread, under a lock.
 */
public final class HiddenRanges {
  /**
   * The maximum number of ranges. Each durable subscription may pin one range, so this is more than
   * twice the subscription limit.
   */
  static final int MAX_RANGES = 4096;

  private final Supplier<PositionTable> positions;
  private final ReentrantLock lock = new ReentrantLock();

  /** Each range's exclusive end, by its first offset. No two ranges touch. */
  private final TreeMap<Long, Long> ranges = new TreeMap<>();

  /** The end of the last range. Avoids locking in a log without a state machine. */
  private volatile long lastEnd;

  public HiddenRanges(Supplier<PositionTable> positions) {
    this.positions = positions;
  }

  /** Adds a range, whose end is exclusive. It may be empty, or overlap others. */
  public void add(long fromOffset, long toOffset) {
    if (fromOffset == toOffset) {
      return;
    }
    lock.lock();
    try {
      Map.Entry<Long, Long> before = ranges.floorEntry(fromOffset);
      long from = before != null && before.getValue() >= fromOffset ? before.getKey() : fromOffset;
      long to = endOf(toOffset);
      ranges.put(from, to);
      ranges.subMap(from, false, to, false).clear();
      lastEnd = Math.max(lastEnd, to);
      if (ranges.size() > MAX_RANGES) {
        forgetOlderHalf();
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Drops the older half of the ranges, except those that contain a subscription's committed
   * offset. That offset may have been advanced through the range, while the subscriber's next read
   * still begins at the range's first offset, which may be trimmed by then.
   */
  private void forgetOlderHalf() {
    Iterator<Map.Entry<Long, Long>> oldest = ranges.entrySet().iterator();
    while (ranges.size() > MAX_RANGES / 2) {
      Map.Entry<Long, Long> range = oldest.next();
      if (!positions.get().hasPositionIn(range.getKey(), range.getValue())) {
        oldest.remove();
      }
    }
  }

  /** The end of the range that holds an offset; the offset itself if there is none. */
  public long endOf(long offset) {
    if (offset >= lastEnd) {
      return offset;
    }
    lock.lock();
    try {
      Map.Entry<Long, Long> range = ranges.floorEntry(offset);
      return range == null ? offset : Math.max(offset, range.getValue());
    } finally {
      lock.unlock();
    }
  }
}
