package io.raftlog.internal.support;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** A sorted map that does not keep its values from being garbage-collected. Thread-safe. */
public final class WeakValues<K extends Comparable<K>, V> {
  private static final class Value<K, V> extends WeakReference<V> {
    final K key;

    Value(K key, V value, ReferenceQueue<V> queue) {
      super(value, queue);
      this.key = key;
    }
  }

  private final Map<K, Value<K, V>> entries = new ConcurrentSkipListMap<>();
  private final ReferenceQueue<V> collected = new ReferenceQueue<>();

  public @Nullable V get(K key) {
    purge();
    Value<K, V> entry = entries.get(key);
    return entry == null ? null : entry.get();
  }

  public void put(K key, V value) {
    purge();
    entries.put(key, new Value<>(key, value, collected));
  }

  /** Removes the key if it still has this value. */
  public void remove(K key, V value) {
    entries.computeIfPresent(key, (same, entry) -> entry.refersTo(value) ? null : entry);
  }

  public List<V> values() {
    return entries.values().stream().map(Reference::get).filter(Objects::nonNull).toList();
  }

  /** Removes the keys of values that have been collected. */
  public void purge() {
    while (collected.poll() instanceof Value<?, ?> entry) {
      entries.remove(entry.key, entry);
    }
  }
}
