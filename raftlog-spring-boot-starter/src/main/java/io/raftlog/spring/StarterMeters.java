package io.raftlog.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.raftlog.RaftLogs;
import io.raftlog.micrometer.RaftLogMetrics;
import io.raftlog.spring.internal.OutboxReports;
import io.raftlog.spring.internal.template.AppendFailures;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;

/**
 * Publishes the metrics of templates, listeners and the outbox. Loaded only if Micrometer is
 * present. Thread-safe.
 */
final class StarterMeters implements SmartInitializingSingleton {
  private final BeanFactory beans;
  private final RaftLogs node;
  private final RaftLogListeners listeners;
  private final Set<String> outboxLogs = ConcurrentHashMap.newKeySet();
  private volatile List<AppendFailures> failures = List.of();

  StarterMeters(BeanFactory beans, RaftLogs node, RaftLogListeners listeners) {
    this.beans = beans;
    this.node = node;
    this.listeners = listeners;
  }

  /**
   * Registers the meters. This is done only after all singletons exist, because the registry's
   * meter binders may themselves depend on a template.
   */
  @Override
  public void afterSingletonsInstantiated() {
    failures = listeners.templates().stream().map(RaftLogTemplate::failures).toList();
    beans
        .getBeanProvider(RaftLogMetrics.class)
        .ifUnique(metrics -> failures.forEach(each -> each.forwardTo(metrics::countAppendFailure)));
    beans.getBeanProvider(MeterRegistry.class).ifUnique(this::register);
  }

  private static boolean isRetrying(RaftLogListeners listeners, ListenerStatus listener) {
    return listeners.statuses().stream()
        .anyMatch(
            status ->
                status.name().equals(listener.name())
                    && status.log().equals(listener.log())
                    && status.subscription().equals(listener.subscription())
                    && status.state() == ListenerStatus.State.RETRYING);
  }

  private void registerOutbox(MeterRegistry registry, OutboxReports outbox, String log) {
    if (!outboxLogs.add(log)) {
      return;
    }
    Tags tags =
        Tags.of("member", node.id().value(), "log", log, "subscription", outbox.subscription());
    Gauge.builder("raftlog.outbox.backlog", outbox, all -> (double) all.report(log).backlog())
        .description("Due rows in the outbox table")
        .tags(tags)
        .register(registry);
    TimeGauge.builder(
            "raftlog.outbox.oldest.age",
            outbox,
            TimeUnit.MILLISECONDS,
            all -> (double) all.report(log).oldestAgeMillis())
        .description("How long the oldest due row has been waiting")
        .tags(tags)
        .register(registry);
    Gauge.builder(
            "raftlog.outbox.blocked", outbox, all -> all.report(log).problem().isEmpty() ? 0 : 1)
        .description("Whether this instance cannot relay or cannot read the backlog")
        .tags(tags)
        .register(registry);
    FunctionCounter.builder(
            "raftlog.outbox.relayed", outbox, all -> (double) all.report(log).relayed())
        .description("Messages that this instance has relayed to the log")
        .tags(tags)
        .register(registry);
  }

  private void register(MeterRegistry registry) {
    beans
        .getBeanProvider(OutboxReports.class)
        .ifAvailable(outbox -> outbox.forEachLog(log -> registerOutbox(registry, outbox, log)));
    String member = node.id().value();
    FunctionCounter.builder(
            "raftlog.template.failures",
            this,
            meters -> (double) meters.failures.stream().mapToLong(AppendFailures::count).sum())
        .description("Appends of the RaftLogTemplate that failed")
        .tag("member", member)
        .register(registry);
    listeners.forEachListener(listener -> registerListener(registry, listener));
  }

  private void registerListener(MeterRegistry registry, ListenerStatus listener) {
    Tags tags = Tags.of("member", node.id().value(), "listener", listener.name());
    Gauge.builder("raftlog.listener.retrying", listeners, all -> isRetrying(all, listener) ? 1 : 0)
        .description("Whether a listener is retrying, restarting or waiting for a missing log")
        .tags(
            tags.and(
                "log",
                listener.log(),
                "subscription",
                listener.subscription().isEmpty() ? "none" : listener.subscription()))
        .register(registry);
    FunctionCounter.builder(
            "raftlog.listener.skipped",
            listeners,
            all -> all.skipped().getOrDefault(listener.name(), 0L).doubleValue())
        .description("Records that a listener skipped because their type is unknown")
        .tags(tags)
        .register(registry);
  }
}
