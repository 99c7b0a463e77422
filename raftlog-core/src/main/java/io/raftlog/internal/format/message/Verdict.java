package io.raftlog.internal.format.message;

import io.raftlog.internal.format.entry.ProducerId;

/**
 * Tells the appending node why the leader did not append a range of one producer's sequence
 * numbers.
 *
 * @param producer the producer
 * @param firstSequence the first sequence
 * @param count how many sequences
 * @param kind the reason
 * @param expectedSequence for a GAP, the sequence after the producer's last committed one; else 0
 * @param committedIndex for a GAP or an UNKNOWN_PRODUCER, the leader's commitIndex at the decision;
 *     else 0
 */
public record Verdict(
    ProducerId producer,
    long firstSequence,
    int count,
    Kind kind,
    long expectedSequence,
    long committedIndex) {
  /** Why the leader did not append. */
  public enum Kind {
    /**
     * The sequence numbers are already in the leader's log, committed or not, and possibly with
     * another payload.
     */
    DUPLICATE,
    /**
     * The append skips a sequence number, or it overlaps the log: its first records are already in
     * the log, but the rest are not.
     */
    GAP,
    /**
     * The producer or its registration is not known, and this is not the first append of a new
     * producer.
     */
    UNKNOWN_PRODUCER
  }

  public static Verdict duplicate(ProducerId producer, long firstSequence, int count) {
    return new Verdict(producer, firstSequence, count, Kind.DUPLICATE, 0, 0);
  }

  public static Verdict gap(
      ProducerId producer, long firstSequence, int count, long expected, long committedIndex) {
    return new Verdict(producer, firstSequence, count, Kind.GAP, expected, committedIndex);
  }

  public static Verdict unknownProducer(
      ProducerId producer, long firstSequence, int count, long committedIndex) {
    return new Verdict(producer, firstSequence, count, Kind.UNKNOWN_PRODUCER, 0, committedIndex);
  }
}
