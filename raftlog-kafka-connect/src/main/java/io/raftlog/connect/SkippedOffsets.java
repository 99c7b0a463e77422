package io.raftlog.connect;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The offsets of one log that will never reach Kafka: a state machine's internal snapshot and timer
 * records, dead-letter records that were replayed for other consumer groups, and records that a
 * transform has dropped. Connect stores no offset for them. Thread-safe.
 */
final class SkippedOffsets {
  private final ReentrantLock lock = new ReentrantLock();

  /** Maps the first offset of each unbroken range to its end, which is exclusive. */
  private final TreeMap<Long, Long> ranges = new TreeMap<>();

  /** Adds a range, and merges it with the ranges that it overlaps or touches. */
  void add(long fromOffset, long toOffset) {
    lock.lock();
    try {
      if (fromOffset >= toOffset) {
        return;
      }
      Map.Entry<Long, Long> before = ranges.floorEntry(fromOffset);
      long from = before != null && before.getValue() >= fromOffset ? before.getKey() : fromOffset;
      NavigableMap<Long, Long> merged = ranges.subMap(from, true, toOffset, true);
      long to = merged.isEmpty() ? toOffset : Math.max(toOffset, merged.lastEntry().getValue());
      merged.clear();
      ranges.put(from, to);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Removes the ranges that begin before an offset. They are no longer needed, because Connect's
   * stored offset has reached that offset or will reach it.
   */
  void forgetBefore(long offset) {
    lock.lock();
    try {
      ranges.headMap(offset).clear();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the end of the range that begins at an offset, or that offset if there is no range. */
  long endOfRangeAt(long offset) {
    lock.lock();
    try {
      return ranges.getOrDefault(offset, offset);
    } finally {
      lock.unlock();
    }
  }
}
