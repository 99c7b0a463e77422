package io.raftlog.micrometer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;

/**
 * Registers meters with common tags, and removes them together. Only one thread at a time may use
 * it.
 */
final class MeterGroup {
  /**
   * The bucket boundaries of all timers. Micrometer's default histogram has about 70 buckets, which
   * is too many series for 1,000 logs.
   */
  private static final Duration[] BUCKETS =
      DoubleStream.of(0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 10_000)
          .mapToObj(millis -> Duration.ofNanos((long) (millis * 1e6)))
          .toArray(Duration[]::new);

  private final MeterRegistry registry;
  private final Tags tags;
  private final List<Meter> meters = new ArrayList<>();

  MeterGroup(MeterRegistry registry, Tags tags) {
    this.registry = registry;
    this.tags = tags;
  }

  /**
   * Returns a new group with the same tags. Its meters are removed independently of this group's.
   */
  MeterGroup newGroup() {
    return new MeterGroup(registry, tags);
  }

  /**
   * Returns a new group with one more tag. Its meters are removed independently of this group's.
   */
  MeterGroup newGroup(String key, String value) {
    return new MeterGroup(registry, tags.and(key, value));
  }

  /**
   * Returns a new group with added or replaced tags. Its meters are removed independently of this
   * group's.
   */
  MeterGroup newGroup(Tags more) {
    return new MeterGroup(registry, tags.and(more));
  }

  /**
   * Returns this group if the condition holds, and otherwise a group whose meters are not
   * published.
   */
  MeterGroup onlyIf(boolean condition) {
    return condition ? this : new MeterGroup(new CompositeMeterRegistry(), tags);
  }

  Counter counter(String name, String description, String... more) {
    return add(
        Counter.builder(name).description(description).tags(tags.and(more)).register(registry));
  }

  Counter byteCounter(String name, String description) {
    return add(
        Counter.builder(name)
            .description(description)
            .baseUnit(BaseUnits.BYTES)
            .tags(tags)
            .register(registry));
  }

  Timer timer(String name, String description, String... more) {
    return add(
        Timer.builder(name)
            .description(description)
            .serviceLevelObjectives(BUCKETS)
            .tags(tags.and(more))
            .register(registry));
  }

  void gauge(String name, String description, Supplier<Number> value) {
    add(Gauge.builder(name, value).description(description).tags(tags).register(registry));
  }

  void flag(String name, String description, BooleanSupplier value) {
    gauge(name, description, () -> value.getAsBoolean() ? 1 : 0);
  }

  void bytes(String name, String description, Supplier<Number> value, String... more) {
    add(
        Gauge.builder(name, value)
            .description(description)
            .baseUnit(BaseUnits.BYTES)
            .tags(tags.and(more))
            .register(registry));
  }

  void duration(String name, String description, Supplier<Duration> value) {
    seconds(name, description, () -> value.get().toNanos() / 1e9);
  }

  void seconds(String name, String description, Supplier<Number> value) {
    add(
        TimeGauge.builder(name, value, TimeUnit.SECONDS)
            .description(description)
            .tags(tags)
            .register(registry));
  }

  private <M extends Meter> M add(M meter) {
    meters.add(meter);
    return meter;
  }

  void remove() {
    meters.forEach(registry::remove);
    meters.clear();
  }
}
