package io.raftlog.micrometer;

import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Keeps a gauge for each key of a changing map. Only one thread at a time may update it, but any
 * thread may read the gauges. Micrometer's {@code MultiGauge} is not used, because it replaces a
 * gauge to change its value, and a scrape may miss the gauge in between.
 */
final class KeyedGauges<K> {
  private record Row(MeterGroup meters, AtomicLong value) {}

  private final Function<K, MeterGroup> groupOf;
  private final BiConsumer<MeterGroup, AtomicLong> gauge;
  private final Map<K, Row> rows = new HashMap<>();

  KeyedGauges(Function<K, MeterGroup> groupOf, BiConsumer<MeterGroup, AtomicLong> gauge) {
    this.groupOf = groupOf;
    this.gauge = gauge;
  }

  /** Gauges whose key is the value of one tag. */
  static KeyedGauges<String> byTag(MeterGroup parent, String name, String description, String tag) {
    return new KeyedGauges<>(
        key -> parent.newGroup(tag, key), (row, value) -> row.gauge(name, description, value::get));
  }

  /** Time gauges whose key is the value of one tag, and whose values are given in milliseconds. */
  static KeyedGauges<String> ofMillis(
      MeterGroup parent, String name, String description, String tag) {
    return new KeyedGauges<>(
        key -> parent.newGroup(tag, key),
        (row, millis) -> row.seconds(name, description, () -> millis.doubleValue() / 1_000));
  }

  static KeyedGauges<Tags> byTags(MeterGroup parent, String name, String description) {
    return new KeyedGauges<Tags>(
        parent::newGroup, (row, value) -> row.gauge(name, description, value::get));
  }

  void show(Map<K, Long> values) {
    rows.forEach(
        (key, row) -> {
          if (!values.containsKey(key)) {
            row.meters().remove();
          }
        });
    rows.keySet().retainAll(values.keySet());
    values.forEach(
        (key, value) ->
            rows.computeIfAbsent(key, added -> register(added, value)).value().set(value));
  }

  private Row register(K key, long value) {
    Row row = new Row(groupOf.apply(key), new AtomicLong(value));
    gauge.accept(row.meters(), row.value());
    return row;
  }
}
