package io.raftlog.trials.clients;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Summarizes how the consumer group handled the records of a log.
 *
 * @param reordered the number of records that were first handled after a later record with the same
 *     key
 * @param again the number of redeliveries, which a rebalance may cause
 * @param byClient the number of first deliveries to each client
 */
record Handling(long reordered, long again, Map<Integer, Long> byClient) {
  /** Summarizes the handler calls, which must be listed in the order in which they happened. */
  static Handling of(List<Journal.Entry> calls) {
    BitSet seen = new BitSet();
    Map<String, Long> highest = new HashMap<>();
    Map<Integer, Long> byClient = new TreeMap<>();
    long reordered = 0;
    for (Journal.Entry call : calls) {
      int offset = Math.toIntExact(call.offset());
      if (!seen.get(offset)) {
        seen.set(offset);
        byClient.merge(call.client(), 1L, Long::sum);
        String key = Orders.key(call.producer(), call.sequence());
        if (highest.merge(key, call.offset(), Math::max) > offset) {
          reordered++;
        }
      }
    }
    return new Handling(reordered, (long) calls.size() - seen.cardinality(), byClient);
  }
}
