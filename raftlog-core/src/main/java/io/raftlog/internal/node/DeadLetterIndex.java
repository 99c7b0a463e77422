package io.raftlog.internal.node;

import io.raftlog.DeadLetter;
import io.raftlog.LogRecord;
import io.raftlog.internal.handles.consume.deadletters.DeadLetters;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Remembers the offsets of each consumer group's records in a dead-letter log, using at most one
 * bit for each group and retained offset. Only one thread at a time may use it.
 */
final class DeadLetterIndex {
  private static final int BLOCK_BITS = 4_096;

  /**
   * Matches the name of a subscription with which raftlog-admin marks an individually replayed
   * record. The capturing groups are the record's offset and its {@code LOG/GROUP}.
   */
  private static final Pattern REPLAYED = Pattern.compile("(?s)replay/@([0-9]{1,18})/(.+)");

  /**
   * For each source, named {@code LOG/GROUP}, the offsets of its dead-letter records. They are
   * stored in bit sets of {@link #BLOCK_BITS} offsets, keyed by each block's first offset.
   */
  private final Map<String, NavigableMap<Long, BitSet>> sources = new HashMap<>();

  /**
   * The offset of a record that must not be counted, because it holds only the headers of the large
   * dead-letter record before it.
   */
  private long headersOffset = -1;

  static boolean isWriter(String producer) {
    return DeadLetters.isOf(producer, (log, group) -> true);
  }

  /** Adds a record. Records must be added in log order. */
  void add(LogRecord record) {
    String producer = record.producerId();
    long offset = record.offset();
    if (!isWriter(producer) || offset == headersOffset) {
      return;
    }
    String source = producer.substring(producer.indexOf('/') + 1);
    String named =
        DeadLetter.header(record, DeadLetter.LOG).orElse("")
            + "/"
            + DeadLetter.header(record, DeadLetter.SUBSCRIPTION).orElse("");
    if (!named.equals(source)) {
      headersOffset = offset + 1;
    }
    sources
        .computeIfAbsent(source, first -> new TreeMap<>())
        .computeIfAbsent(blockOf(offset), first -> new BitSet())
        .set((int) (offset % BLOCK_BITS));
  }

  /**
   * Forgets trimmed records, and counts the dead-letter records that have not been replayed, by
   * source log and consumer group.
   */
  Map<String, Map<String, Long>> pending(long startOffset, Map<String, Long> subscriptions) {
    Map<String, Set<Long>> replayed =
        subscriptions.keySet().stream()
            .map(REPLAYED::matcher)
            .filter(Matcher::matches)
            .collect(
                Collectors.groupingBy(
                    mark -> mark.group(2),
                    Collectors.mapping(mark -> Long.valueOf(mark.group(1)), Collectors.toSet())));
    Map<String, Map<String, Long>> counts = new HashMap<>();
    sources.values().forEach(blocks -> blocks.headMap(blockOf(startOffset)).clear());
    sources.values().removeIf(Map::isEmpty);
    sources.forEach(
        (source, blocks) -> {
          long from = pendingFrom(source, startOffset, subscriptions);
          long done =
              replayed.getOrDefault(source, Set.of()).stream()
                  .filter(offset -> offset >= from)
                  .count();
          String[] names = source.split("/", 2);
          counts
              .computeIfAbsent(names[0], first -> new HashMap<>())
              .put(names[1], Math.max(0, countFrom(blocks, from) - done));
        });
    return counts;
  }

  /** Returns, for each source log, the offset of its oldest record that no bookmark has passed. */
  Map<String, Long> firstPendingOffsets(long startOffset, Map<String, Long> subscriptions) {
    Map<String, Long> offsets = new HashMap<>();
    sources.forEach(
        (source, blocks) ->
            firstFrom(blocks, pendingFrom(source, startOffset, subscriptions))
                .ifPresent(first -> offsets.merge(source.split("/", 2)[0], first, Math::min)));
    return offsets;
  }

  private static long pendingFrom(
      String source, long startOffset, Map<String, Long> subscriptions) {
    return Math.max(startOffset, subscriptions.getOrDefault("replay/" + source, 0L));
  }

  private static OptionalLong firstFrom(NavigableMap<Long, BitSet> blocks, long from) {
    for (var block : blocks.tailMap(blockOf(from)).entrySet()) {
      int bit = block.getValue().nextSetBit((int) Math.max(0, from - block.getKey()));
      if (bit >= 0) {
        return OptionalLong.of(block.getKey() + bit);
      }
    }
    return OptionalLong.empty();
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
