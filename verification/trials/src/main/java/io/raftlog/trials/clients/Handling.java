package io.raftlog.trials.clients;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * How the consumers have handled the records of a log.
 *
 * @param reordered records that were first handled after a later one of their key
 * @param again further calls for a record, which a takeover may cause
 * @param byClient the number of first calls by each client
 */
record Handling(long reordered, long again, Map<Integer, Long> byClient) {
  /** Checks the calls of the handlers, in their order. */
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
