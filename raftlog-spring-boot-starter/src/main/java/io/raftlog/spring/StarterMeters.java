package io.raftlog.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftlog.RaftLogs;
import io.raftlog.micrometer.RaftLogMetrics;
import java.util.List;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;

/**
 * Publishes the counters of templates and listeners. Loaded only if Micrometer is present.
 * Thread-safe.
 */
final class StarterMeters implements SmartInitializingSingleton {
  private final BeanFactory beans;
  private final RaftLogs node;
  private final RaftLogListeners listeners;
  private volatile List<AppendFailures> failures = List.of();

  StarterMeters(BeanFactory beans, RaftLogs node, RaftLogListeners listeners) {
    this.beans = beans;
    this.node = node;
    this.listeners = listeners;
  }

  /** Runs late, because the registry's meter binders may depend on a template. */
  @Override
  public void afterSingletonsInstantiated() {
    failures = listeners.templates().stream().map(RaftLogTemplate::failures).toList();
    beans
        .getBeanProvider(RaftLogMetrics.class)
        .ifUnique(metrics -> failures.forEach(each -> each.forwardTo(metrics::countAppendFailure)));
    beans.getBeanProvider(MeterRegistry.class).ifUnique(this::register);
  }

  private void register(MeterRegistry registry) {
    String member = node.id().value();
    FunctionCounter.builder(
            "raftlog.template.failures",
            this,
            meters -> (double) meters.failures.stream().mapToLong(AppendFailures::count).sum())
        .description("Appends of the RaftLogTemplate that failed")
        .tag("member", member)
        .register(registry);
    listeners.forEachListener(
        name ->
            FunctionCounter.builder(
                    "raftlog.listener.skipped",
                    listeners,
                    all -> all.skipped().getOrDefault(name, 0L).doubleValue())
                .description("Records that a listener skipped because their type is unknown")
                .tags("member", member, "listener", name)
                .register(registry));
  }
}
