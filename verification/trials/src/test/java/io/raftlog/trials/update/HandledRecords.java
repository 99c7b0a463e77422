package io.raftlog.trials.update;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;

/** The offsets that the instances of a consumer group have handled. Thread-safe. */
final class HandledRecords {
  private final BitSet offsets = new BitSet();
  private final Map<String, Long> highestByInstance = new HashMap<>();

  LongConsumer handlerOf(String instance) {
    return offset -> add(instance, offset);
  }

  private synchronized void add(String instance, long offset) {
    offsets.set(Math.toIntExact(offset));
    highestByInstance.merge(instance, offset, Math::max);
  }

  synchronized long firstUnhandled() {
    return offsets.nextClearBit(0);
  }

  synchronized long highestOf(String instance) {
    return highestByInstance.getOrDefault(instance, -1L);
  }
}
