package io.raftlog.internal.replica.tables;

import io.raftlog.internal.format.entry.ProducerId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers which producers were forgotten last, and with which entry. Owned by the loop thread.
 *
 * <p>It is needed for repeated appends. An append that looks like the producer's next one may have
 * been in the log before the producer was forgotten. A node that has not applied the log up to
 * there may send it again.
 */
final class ForgottenProducers {
  /** Most producers remembered by name: two megabytes, or six with the longest ids. */
  static final int MAX_PRODUCERS = 16_384;

  /** In the order in which they were forgotten. */
  private final Map<ProducerId, Long> indexes = new LinkedHashMap<>();

  /**
   * Producers that are not in {@link #indexes} may have been forgotten with this entry or an
   * earlier one.
   */
  private long othersIndex;

  /** No producer was forgotten with a later entry. */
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

  /** Whether a producer may have been forgotten with an entry after {@code index}. */
  boolean mayHaveSince(ProducerId producer, long index) {
    if (newestIndex <= index) {
      return false;
    }
    Long forgotten = indexes.get(producer);
    return (forgotten == null ? othersIndex : forgotten) > index;
  }

  /** Whether any producer was forgotten with entry {@code index} or a later one. */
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
