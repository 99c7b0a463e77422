package io.raftlog.internal.replica.read;

import io.raftlog.internal.replica.log.CommittedRange;
import io.raftlog.internal.replica.log.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/**
 * Finds an offset by its timestamp. Blocks while entries are read.
 *
 * @param entries returns the entry that holds an offset
 */
record TimeSearch(LongFunction<LogEntry> entries) {
  /**
   * Finds the first record at or after a time. A timestamp in the future comes from a clock that
   * was ahead. Such a record counts as appended just before the next record whose timestamp is not
   * in the future.
   */
  long firstAt(long epochMillis, long nowMillis, CommittedRange view) {
    List<Long> ends = new ArrayList<>(view.timeSteps().offsets());
    ends.removeIf(step -> step < view.startOffset() || step > view.endOffset());
    ends.add(view.endOffset());
    long from = view.startOffset();
    long first = -1;
    for (long end : ends) {
      long found = firstBetween(from, end, epochMillis);
      if (found > from) {
        // This range starts with a record from before the requested time. Any match in an earlier
        // range was appended before that record, and only had a wrong timestamp, so discard that
        // match.
        first = -1;
      }
      if (found < end) {
        first = first < 0 ? found : first;
        if (entries.apply(found).header().timestamp() <= nowMillis) {
          return first;
        }
      }
      from = end;
    }
    return first < 0 ? view.endOffset() : first;
  }

  /**
   * Finds the first record between {@code from} and {@code end} whose timestamp is at least {@code
   * epochMillis}, by binary search. Returns {@code end} if there is none.
   */
  private long firstBetween(long from, long end, long epochMillis) {
    long low = from;
    long high = end;
    while (low < high) {
      LogEntry entry = entries.apply(low + (high - low) / 2);
      if (entry.header().timestamp() < epochMillis) {
        low = entry.header().endOffset();
      } else {
        high = Math.max(low, entry.header().firstOffset());
      }
    }
    return low;
  }
}
