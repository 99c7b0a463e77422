package io.raftlog.internal.deadletters;

import io.raftlog.LogRecord;
import io.raftlog.internal.shared.deadletters.DeadLetterSource;
import io.raftlog.internal.shared.subscriptions.SubscriptionKind;
import io.raftlog.internal.shared.subscriptions.SubscriptionName;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the offsets of each consumer group's records in a dead-letter log, using at most one
 * bit for each group and retained offset. Only one thread at a time may change it, but any thread
 * may read it.
 */
final class DeadLetterIndex {
  private static final int BLOCK_BITS = 4_096;

  /**
   * The offsets of each source's dead letters. They are stored in bit sets of {@link #BLOCK_BITS}
   * offsets, keyed by each block's first offset. A stored bit set is never modified.
   */
  private final Map<DeadLetterSource, NavigableMap<Long, BitSet>> sources =
      new ConcurrentHashMap<>();

  /** The last record if it named no source, because the next record may describe it. */
  private @Nullable LogRecord unnamed;

  /** Adds a record. Records must be added in log order. */
  void add(LogRecord record) {
    if (unnamed != null) {
      DeadLetterSource.of(unnamed, record).ifPresent(source -> add(source, record.offset() - 1));
    }
    Optional<DeadLetterSource> named = DeadLetterSource.of(record, null);
    named.ifPresent(source -> add(source, record.offset()));
    unnamed = named.isEmpty() ? record : null;
  }

  private void add(DeadLetterSource source, long offset) {
    var blocks = sources.computeIfAbsent(source, first -> new ConcurrentSkipListMap<>());
    BitSet block = new BitSet();
    block.set((int) (offset % BLOCK_BITS));
    block.or(blocks.getOrDefault(blockOf(offset), block));
    blocks.put(blockOf(offset), block);
  }

  Set<DeadLetterSource> sources() {
    return sources.keySet();
  }

  /** Returns the offset of a source's first dead letter from an offset on, or Long.MAX_VALUE. */
  long firstFrom(DeadLetterSource source, long from) {
    var blocks = sources.getOrDefault(source, Collections.emptyNavigableMap());
    for (var block : blocks.tailMap(blockOf(from)).entrySet()) {
      int bit = block.getValue().nextSetBit((int) Math.max(0, from - block.getKey()));
      if (bit >= 0) {
        return block.getKey() + bit;
      }
    }
    return Long.MAX_VALUE;
  }

  /**
   * Forgets trimmed records, and counts the dead-letter records that have not been replayed, by
   * source log and consumer group.
   */
  Map<String, Map<String, Long>> pending(long startOffset, Map<String, Long> subscriptions) {
    Map<DeadLetterSource, Long> marked = new HashMap<>();
    for (String subscription : subscriptions.keySet()) {
      SubscriptionName name = SubscriptionName.parse(subscription);
      if (name.kind() == SubscriptionKind.REPLAYED) {
        DeadLetterSource source = DeadLetterSource.in(name);
        if (name.offset() >= pendingFrom(source, startOffset, subscriptions)) {
          marked.merge(source, 1L, Long::sum);
        }
      }
    }
    Map<String, Map<String, Long>> counts = new HashMap<>();
    sources.values().forEach(blocks -> blocks.headMap(blockOf(startOffset)).clear());
    sources.values().removeIf(Map::isEmpty);
    sources.forEach(
        (source, blocks) -> {
          long count = countFrom(blocks, pendingFrom(source, startOffset, subscriptions));
          counts
              .computeIfAbsent(source.log(), first -> new HashMap<>())
              .put(source.group(), Math.max(0, count - marked.getOrDefault(source, 0L)));
        });
    return counts;
  }

  private static long pendingFrom(
      DeadLetterSource source, long startOffset, Map<String, Long> subscriptions) {
    return Math.max(startOffset, subscriptions.getOrDefault(source.bookmark(), 0L));
  }

  private static long countFrom(NavigableMap<Long, BitSet> blocks, long from) {
    return blocks.tailMap(blockOf(from)).entrySet().stream()
        .mapToLong(
            block ->
                block
                    .getValue()
                    .get((int) Math.max(0, from - block.getKey()), BLOCK_BITS)
                    .cardinality())
        .sum();
  }

  private static long blockOf(long offset) {
    return offset - offset % BLOCK_BITS;
  }
}
