package io.raftlog.benchmarks.contender;

import java.util.Arrays;

/**
 * The set of the record numbers that a replica has. Only one thread at a time may write, with a
 * happens-before edge between two writers. Any thread may read: after {@link #count} it sees
 * everything that was added before.
 */
public final class SeenNumbers {
  private static final int INITIAL_WORDS = 1 << 10;

  /**
   * Record numbers at or above this limit count as foreign, meaning that the load did not append
   * them. The limit caps the bit set at 128 MiB.
   */
  private static final long MAX_NUMBER = 1L << 30;

  private long[] words = new long[INITIAL_WORDS];
  private long duplicates;
  private long foreign;
  private long noted;

  /** A copy of {@link #noted}, written last to publish the other fields. */
  private volatile long count;

  /**
   * Adds a record.
   *
   * @param number the record's number; counted as foreign if it is out of range
   */
  public void add(long number) {
    if (number < 0 || number >= MAX_NUMBER) {
      addForeign();
      return;
    }
    int word = (int) (number >>> 6);
    if (word >= words.length) {
      words = Arrays.copyOf(words, Math.max(word + 1, words.length * 2));
    }
    long bit = 1L << (number & 63);
    if ((words[word] & bit) == 0) {
      words[word] |= bit;
      noted++;
    } else {
      duplicates++;
    }
    count = noted;
  }

  /** Counts a record that the load did not append, or not with this payload. */
  public void addForeign() {
    foreign++;
    count = noted;
  }

  /** The number of distinct records. */
  public long count() {
    return count;
  }

  /** Whether the set has a record. */
  public boolean contains(long number) {
    int word = (int) (number >>> 6);
    return word < words.length && (words[word] & (1L << (number & 63))) != 0;
  }

  /** The number of duplicate records. */
  public long duplicates() {
    return duplicates;
  }

  /** The number of records that the load did not append. */
  public long foreign() {
    return foreign;
  }
}
