package io.raftlog.internal.format.entry;

/**
 * An entry's header; see {@link EntryLayout}.
 *
 * @param kind what the body holds
 * @param length bytes of the whole entry, header included
 * @param recordCount how many records the body holds
 * @param index the entry's index, from 1
 * @param term the term in which a leader created the entry
 * @param firstOffset the offset of the first record; for a control entry, the offset of the next
 *     record in the log
 * @param timestamp wall clock, milliseconds since 1970
 * @param logTimeNanos log time: a clock that runs while there is a leader
 */
public record EntryHeader(
    EntryKind kind,
    int length,
    int recordCount,
    long index,
    long term,
    long firstOffset,
    long timestamp,
    long logTimeNanos) {
  /** Validates the fields, as far as that is possible without the entry's body. */
  public EntryHeader {
    boolean plausible =
        length >= EntryLayout.HEADER_BYTES
            && recordCount >= 0
            && index > 0
            && term > 0
            && firstOffset >= 0
            && (kind == EntryKind.RECORDS || recordCount == 0);
    if (!plausible) {
      throw new MalformedEntryException(
          "implausible entry header: kind="
              + kind
              + " length="
              + length
              + " records="
              + recordCount
              + " index="
              + index
              + " term="
              + term
              + " firstOffset="
              + firstOffset);
    }
  }

  /**
   * The offset after this entry's records.
   *
   * @return the end, exclusive
   */
  public long endOffset() {
    return firstOffset + recordCount;
  }

  /**
   * Returns a copy with a different length, for use when the entry is compressed or decompressed.
   */
  public EntryHeader withLength(int bytes) {
    return new EntryHeader(
        kind, bytes, recordCount, index, term, firstOffset, timestamp, logTimeNanos);
  }

  /** Returns the header of an entry without records that takes this entry's place in the log. */
  public EntryHeader withBody(EntryKind newKind, int newLength) {
    return new EntryHeader(
        newKind, newLength, 0, index, term, firstOffset, timestamp, logTimeNanos);
  }
}
