package io.raftlog.internal.replica.log;

import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;

/**
 * A point in the log, just after an entry.
 *
 * @param index the entry's index
 * @param endOffset the offset after its records
 * @param bytes the running total of the sizes of records entries; only differences are meaningful
 * @param logTimeNanos no entry up to here has a later log time
 */
public record Mark(long index, long endOffset, long bytes, long logTimeNanos) {
  static final Mark ORIGIN = new Mark(0, 0, 0, 0);

  /**
   * Returns the mark after the next entry. Control entries count as 0 bytes, because otherwise each
   * trim entry could trigger another trim.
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
