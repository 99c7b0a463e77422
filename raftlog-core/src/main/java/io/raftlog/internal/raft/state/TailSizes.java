package io.raftlog.internal.raft.state;

/**
 * Keeps the sizes of the newest entries as running totals, to enforce the byte limits on
 * uncommitted and unacknowledged entries. It covers only the entries in memory, which are bounded
 * in bytes. Entries written before a restart count as 0 bytes, even if they are uncommitted. Owned
 * by the loop thread.
 */
public final class TailSizes {
  private static final int MIN_SLOTS = 64;

  /**
   * A ring buffer of running totals. The element at {@code slot(i)} is the total size of all
   * entries up to index i that were added since this log was opened.
   */
  private long[] totals = new long[MIN_SLOTS];

  private long fromIndex;
  private long toIndex;
  private long totalBefore;

  /** Creates an empty instance, whose first entry will have {@code fromIndex}. */
  TailSizes(long fromIndex) {
    this.fromIndex = fromIndex;
    this.toIndex = fromIndex - 1;
  }

  void add(int entryBytes) {
    if (toIndex - fromIndex + 1 == totals.length) {
      resize(totals.length * 2);
    }
    long total = totalTo(toIndex) + entryBytes;
    toIndex++;
    totals[slot(toIndex)] = total;
  }

  private void resize(int length) {
    long[] resized = new long[length];
    for (long i = fromIndex; i <= toIndex; i++) {
      resized[(int) (i & (length - 1))] = totals[slot(i)];
    }
    totals = resized;
  }

  void truncate(long index) {
    if (index <= fromIndex) {
      fromIndex = index;
      toIndex = index - 1;
    } else {
      toIndex = Math.min(toIndex, index - 1);
    }
  }

  public void forgetBefore(long index) {
    long newFrom = Math.min(index, toIndex + 1);
    if (newFrom > fromIndex) {
      totalBefore = totalTo(newFrom - 1);
      fromIndex = newFrom;
      int enough = Math.max(MIN_SLOTS, 4 * Integer.highestOneBit((int) (toIndex - newFrom + 1)));
      if (enough < totals.length / 2) {
        resize(enough);
      }
    }
  }

  /** The first entry whose size is known. */
  public long fromIndex() {
    return fromIndex;
  }

  /** The total size of the entries in an index range, both ends included. */
  public int between(long from, long to) {
    Invariants.check(from >= fromIndex && to <= toIndex, "no sizes are known for", from, to);
    return (int) (totalTo(to) - totalTo(from - 1));
  }

  /** Bytes of all entries after an index; entries of unknown size do not count. */
  public long bytesAfter(long index) {
    return totalTo(toIndex) - totalTo(Math.min(index, toIndex));
  }

  private long totalTo(long index) {
    return index < fromIndex ? totalBefore : totals[slot(index)];
  }

  private int slot(long index) {
    return (int) (index & (totals.length - 1));
  }
}
