package io.raftlog.internal.replica.tables;

import io.raftlog.internal.shared.BargingLock;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Remembers ranges of committed offsets that hold only internal records, such as a state machine's
 * snapshots, so that readers can skip them even after they have been trimmed. The ranges are
 * learned from reads, and from the entries applied since this replica started. They may therefore
 * be incomplete. Thread-safe.
 *
 * <p>A replica remembers up to {@link #MAX_RANGES} ranges. A range does not count as lag if it
 * starts at a committed offset. Outside the ranges, a read uses {@code InternalRecordSearch}.
 */
public final class HiddenRanges {
  /**
   * The maximum number of ranges. A range that contains a durable subscription's committed offset
   * is never dropped, so this must be more than twice the subscription limit.
   */
  static final int MAX_RANGES = 4096;

  private final Supplier<PositionTable> positions;
  private final ReentrantLock lock = new BargingLock();

  /** Each range's exclusive end, by its first offset. No two ranges touch. */
  private final TreeMap<Long, Long> ranges = new TreeMap<>();

  /**
   * The end of the last range. Lookups at or beyond this offset need no lock, which covers all
   * lookups in a log without internal records.
   */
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
   * Drops the older half of the ranges, but keeps any range that contains a subscription's
   * committed offset. The subscriber's next read may still begin at the start of that range,
   * although its committed offset has been advanced past those internal records and they may have
   * been trimmed. The range lets that read skip them instead of failing.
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
