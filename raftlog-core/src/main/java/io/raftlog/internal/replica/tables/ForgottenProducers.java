package io.raftlog.internal.replica.tables;

import io.raftlog.internal.format.entry.ProducerId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers the most recently evicted or expired producers, and the index of the entry that removed
 * each. Owned by the loop thread.
 *
 * <p>This protects retries from duplication. An append that looks like a producer's next one may
 * have entered the log before the producer was removed, and a node that has not applied the log
 * that far may resend it.
 */
final class ForgottenProducers {
  /**
   * The maximum number of producers remembered by id: two megabytes, or six with the longest ids.
   */
  static final int MAX_PRODUCERS = 16_384;

  /** The index of each producer's removal, in removal order. */
  private final Map<ProducerId, Long> indexes = new LinkedHashMap<>();

  /** Producers that are not in {@link #indexes} may have been removed at this index or earlier. */
  private long othersIndex;

  /** No producer was removed after this index. */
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
