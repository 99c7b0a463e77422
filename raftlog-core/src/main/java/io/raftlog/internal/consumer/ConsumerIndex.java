package io.raftlog.internal.consumer;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds consumers by their ids and by their logs, so that the status of one log does not visit the
 * consumers of other logs. Iterates in the order of the ids. Thread-safe, provided that only one
 * thread at a time changes a given id.
 */
final class ConsumerIndex<T> {
  private final Function<T, String> logIdOf;
  private final Map<Long, T> byId = new ConcurrentSkipListMap<>();
  private final Map<String, Map<Long, T>> byLog = new ConcurrentHashMap<>();

  ConsumerIndex(Function<T, String> logIdOf) {
    this.logIdOf = logIdOf;
  }

  void put(long id, T consumer) {
    String logId = logIdOf.apply(consumer);
    byLog.compute(
        logId,
        (key, known) -> {
          Map<Long, T> ofLog = known == null ? new ConcurrentSkipListMap<>() : known;
          ofLog.put(id, consumer);
          return ofLog;
        });
    T replaced = byId.put(id, consumer);
    if (replaced != null && !logIdOf.apply(replaced).equals(logId)) {
      removeFromLog(id, replaced);
    }
  }

  /** Removes a consumer, and returns whether it was present. */
  boolean remove(long id) {
    T removed = byId.remove(id);
    if (removed != null) {
      removeFromLog(id, removed);
    }
    return removed != null;
  }

  private void removeFromLog(long id, T consumer) {
    byLog.computeIfPresent(
        logIdOf.apply(consumer),
        (key, ofLog) -> {
          ofLog.remove(id);
          return ofLog.isEmpty() ? null : ofLog;
        });
  }

  @Nullable T get(long id) {
    return byId.get(id);
  }

  Collection<T> all() {
    return byId.values();
  }

  Collection<T> ofLog(String logId) {
    return byLog.getOrDefault(logId, Map.of()).values();
  }
}
