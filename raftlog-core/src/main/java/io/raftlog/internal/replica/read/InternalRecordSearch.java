package io.raftlog.internal.replica.read;

import io.raftlog.LogRecord;
import io.raftlog.internal.replica.log.LogEntry;
import java.util.function.LongFunction;

/**
 * Finds the end of a series of internal records, such as the parts of a state machine's snapshot,
 * without reading all of them. Used by one thread.
 *
 * <p>A producer's sequence numbers increase by one per record. So if two of its records differ as
 * much in offset as in sequence number, all records between them belong to that producer too.
 */
final class InternalRecordSearch {
  private final LongFunction<LogEntry> entryHolding;
  private final long endOffset;

  /**
   * Creates a search over the records before {@code endOffset}. The function reads the entry that
   * holds an offset.
   */
  InternalRecordSearch(LongFunction<LogEntry> entryHolding, long endOffset) {
    this.entryHolding = entryHolding;
    this.endOffset = endOffset;
  }

  /** The first offset at or after {@code offset} that readers see, or the end offset. */
  long firstVisible(long offset) {
    long next = offset;
    while (next < endOffset) {
      LogEntry entry = entryHolding.apply(next);
      long visible = entry.firstVisible(next);
      if (entry.holds(visible)) {
        return visible;
      }
      next = endOfSeries(entry.record(visible - 1));
    }
    return endOffset;
  }

  /**
   * Returns the offset after the consecutive records of one internal producer, starting at {@code
   * first}. Uses an exponential search, followed by a binary search.
   */
  private long endOfSeries(LogRecord first) {
    long inside = first.offset();
    long outside = endOffset;
    for (long step = 1; outside - inside > 1; step = Math.min(2 * step, endOffset)) {
      long probe = inside + Math.min(step, (outside - inside) / 2);
      LogEntry entry = entryHolding.apply(probe);
      LogRecord record = entry.record(probe);
      if (entry.isInternal(probe)
          && record.producerId().equals(first.producerId())
          && record.sequence() - first.sequence() == probe - first.offset()) {
        inside = probe;
      } else {
        outside = probe;
      }
    }
    return outside;
  }
}
