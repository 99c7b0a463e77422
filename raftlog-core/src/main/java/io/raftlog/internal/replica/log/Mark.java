package io.raftlog.internal.replica.log;

import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;

/**
 * The place in the log after an entry.
 *
 * @param index the entry's index
 * @param endOffset the offset after its records
 * @param bytes a running total of the lengths of records entries; only differences have a meaning
 * @param logTimeNanos no entry up to here has a later log time
 */
public record Mark(long index, long endOffset, long bytes, long logTimeNanos) {
  static final Mark ORIGIN = new Mark(0, 0, 0, 0);

  /** Control entries count no bytes: otherwise each trim entry could cause the next one. */
  public Mark after(EntryHeader entry) {
    long length = entry.kind() == EntryKind.RECORDS ? entry.length() : 0;
    return new Mark(
        entry.index(),
        entry.endOffset(),
        bytes + length,
        Math.max(logTimeNanos, entry.logTimeNanos()));
  }
}
