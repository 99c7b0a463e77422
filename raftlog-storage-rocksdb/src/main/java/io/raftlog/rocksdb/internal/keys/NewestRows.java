package io.raftlog.rocksdb.internal.keys;

import static io.raftlog.spi.KeyIndex.LABEL_BYTES;

import java.util.Arrays;

/**
 * Caches the highest offsets of recently used labels, in 64 KiB. A conditional append looks up the
 * key that its caller has just read, and later the id that was just added. A label replaces any
 * other label in its slot. Guarded by the lock of its {@link KeyDatabase}.
 */
final class NewestRows {
  /** Stands for a label that is not cached. No limit of a lookup is higher. */
  static final long UNKNOWN = Long.MAX_VALUE;

  static final int SLOTS = 2_048;

  private final byte[] labels = new byte[SLOTS * LABEL_BYTES];
  private final long[] offsets = new long[SLOTS];

  NewestRows() {
    Arrays.fill(offsets, UNKNOWN);
  }

  /** Records a label's highest offset. Must be called for every row that is added to the index. */
  void put(byte[] label, long offset) {
    int slot = slotOf(label);
    System.arraycopy(label, 0, labels, slot * LABEL_BYTES, LABEL_BYTES);
    offsets[slot] = offset;
  }

  /** Returns a label's highest offset, or {@link #UNKNOWN}. */
  long get(byte[] label) {
    int slot = slotOf(label);
    int from = slot * LABEL_BYTES;
    boolean isCached = Arrays.equals(labels, from, from + LABEL_BYTES, label, 0, LABEL_BYTES);
    return isCached ? offsets[slot] : UNKNOWN;
  }

  private static int slotOf(byte[] label) {
    return Arrays.hashCode(label) & (SLOTS - 1);
  }
}
