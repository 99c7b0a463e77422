package io.raftlog.internal.replica.tables;

import io.raftlog.internal.format.entry.ProducerId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers the most recently evicted or expired producers, and the index of the entry that removed
 * each. Owned by the loop thread.
 *
 * <p>This prevents duplicates. Suppose that an append entered the log, and its producer was then
 * removed. A node that has not applied those entries may resend the append, which the producer
 * table alone could accept as new.
 */
final class ForgottenProducers {
  /**
   * The maximum number of producers that are remembered individually. They occupy about two
   * megabytes of heap, or six megabytes if all ids have the maximum length.
   */
  static final int MAX_PRODUCERS = 16_384;

  /** The index of each producer's removal, in removal order. */
  private final Map<ProducerId, Long> indexes = new LinkedHashMap<>();

  /** An upper bound for the removal index of any producer that is not in {@link #indexes}. */
  private long othersIndex;

  /** The index of the latest removal, or an upper bound for it. */
  private long newestIndex;

  ForgottenProducers(long othersIndex) {
    this.othersIndex = othersIndex;
    this.newestIndex = othersIndex;
  }

  void add(ProducerId producer, long index) {
    indexes.remove(producer);
    indexes.put(producer, index);
    newestIndex = index;
    if (indexes.size() > MAX_PRODUCERS) {
      Iterator<Long> oldestFirst = indexes.values().iterator();
      othersIndex = oldestFirst.next();
      oldestFirst.remove();
    }
  }

  /** Whether a producer may have been removed by an entry after {@code index}. */
  boolean mayHaveSince(ProducerId producer, long index) {
    if (newestIndex <= index) {
      return false;
    }
    Long forgotten = indexes.get(producer);
    return (forgotten == null ? othersIndex : forgotten) > index;
  }

  /** Whether any producer was removed by entry {@code index} or a later entry. */
  boolean hasFrom(long index) {
    return newestIndex >= index;
  }

  ForgottenProducers copy() {
    ForgottenProducers copy = new ForgottenProducers(othersIndex);
    copy.indexes.putAll(indexes);
    copy.newestIndex = newestIndex;
    return copy;
  }
}
