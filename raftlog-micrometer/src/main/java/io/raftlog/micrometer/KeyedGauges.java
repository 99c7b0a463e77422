package io.raftlog.micrometer;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps a gauge for each key of a changing map. One thread at a time; any thread reads the gauges.
 * Micrometer's {@code MultiGauge} replaces a gauge to change its value, and a scrape may miss it.
 */
final class KeyedGauges {
  private record Row(MeterGroup meters, AtomicLong value) {}

  private final MeterGroup parent;
  private final String name;
  private final String description;
  private final String tag;
  private final Map<String, Row> rows = new HashMap<>();

  KeyedGauges(MeterGroup parent, String name, String description, String tag) {
    this.parent = parent;
    this.name = name;
    this.description = description;
    this.tag = tag;
  }

  void show(Map<String, Long> values) {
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

  private Row register(String key, long value) {
    Row row = new Row(parent.another(tag, key), new AtomicLong(value));
    row.meters().gauge(name, description, row::value);
    return row;
  }
}
