package io.raftlog.internal.replica.tables;

/**
 * The records of a retry whose checksums the {@link ProducerTable} no longer remembers, and the
 * producer's nearest records whose offsets it still knows.
 *
 * @param toSequence exclusive
 * @param before a record before {@code fromSequence}, or {@link Place#NONE}
 * @param after a record at or after {@code toSequence}
 * @param nextSequence the producer's first unused sequence number
 */
public record ForgottenRecords(
    long fromSequence, long toSequence, Place before, Place after, long nextSequence) {
  /** Where a producer's record is in the log. */
  public record Place(long sequence, long offset) {
    /** The place before a producer's first record, and before the log's first offset. */
    static final Place NONE = new Place(-1, -1);
  }

  /** Returns the records from a later sequence number on. */
  public ForgottenRecords from(long sequence) {
    return new ForgottenRecords(sequence, toSequence, before, after, nextSequence);
  }
}
