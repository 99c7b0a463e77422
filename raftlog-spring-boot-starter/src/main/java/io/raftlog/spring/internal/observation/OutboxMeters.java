package io.raftlog.spring.internal.observation;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.raftlog.spring.internal.OutboxReports;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Keeps meters for each log that the outbox writes to. One thread at a time may call it. */
public final class OutboxMeters {
  private final MeterRegistry registry;
  private final OutboxReports outbox;
  private final String member;
  private final Map<String, List<Meter>> metersByLog = new HashMap<>();

  public OutboxMeters(MeterRegistry registry, OutboxReports outbox, String member) {
    this.registry = registry;
    this.outbox = outbox;
    this.member = member;
  }

  /** Registers the meters of the given logs, and removes the meters of all other logs. */
  public void update(Set<String> logs) {
    metersByLog.forEach(
        (log, meters) -> {
          if (!logs.contains(log)) {
            meters.forEach(registry::remove);
          }
        });
    metersByLog.keySet().retainAll(logs);
    logs.forEach(log -> metersByLog.computeIfAbsent(log, this::register));
  }

  private List<Meter> register(String log) {
    Tags tags = Tags.of("member", member, "log", log, "subscription", outbox.subscription());
    return List.of(
        Gauge.builder("raftlog.outbox.backlog", outbox, all -> (double) all.report(log).backlog())
            .description("Due rows in the outbox table")
            .tags(tags)
            .register(registry),
        TimeGauge.builder(
                "raftlog.outbox.oldest.age",
                outbox,
                TimeUnit.MILLISECONDS,
                all -> (double) all.report(log).oldestAgeMillis())
            .description("How long the oldest due row has been waiting")
            .tags(tags)
            .register(registry),
        Gauge.builder(
                "raftlog.outbox.blocked",
                outbox,
                all -> all.report(log).problem().isEmpty() ? 0 : 1)
            .description("Whether this instance cannot relay or cannot read the backlog")
            .tags(tags)
            .register(registry),
        FunctionCounter.builder(
                "raftlog.outbox.relayed", outbox, all -> (double) all.report(log).relayed())
            .description("Messages that this instance has relayed to the log")
            .tags(tags)
            .register(registry));
  }
}
