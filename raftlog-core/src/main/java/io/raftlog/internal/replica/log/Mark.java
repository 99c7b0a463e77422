package io.raftlog.internal.replica.log;

import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;

/**
 * A point in the log, just after an entry.
 *
 * @param index the entry's index
 * @param endOffset the offset after its records
 * @param bytes the running total of the sizes of the entries that contain records; only differences
 *     are meaningful
 * @param logTimeNanos an upper bound for the log time (the entries' monotonic clock) of all entries
 *     up to this point
 */
public record Mark(long index, long endOffset, long bytes, long logTimeNanos) {
  static final Mark ORIGIN = new Mark(0, 0, 0, 0);

  /**
   * Returns the mark after the next entry. No-op, membership and trim entries count as 0 bytes,
   * because otherwise each trim entry could trigger another trim.
   */
  public Mark after(EntryHeader entry) {
    long length = entry.kind() == EntryKind.RECORDS ? entry.length() : 0;
    return new Mark(
        entry.index(),
        entry.endOffset(),
        bytes + length,
        Math.max(logTimeNanos, entry.logTimeNanos()));
  }
}
