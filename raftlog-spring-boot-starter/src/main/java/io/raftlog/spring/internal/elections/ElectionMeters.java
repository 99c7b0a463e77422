package io.raftlog.spring.internal.elections;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.raftlog.internal.shared.ModuleThreads;
import io.raftlog.table.Election;
import io.raftlog.table.Table;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;

/**
 * Publishes gauges for the elections of all table beans. Loaded only if Micrometer is present.
 * Thread-safe.
 */
public final class ElectionMeters implements SmartInitializingSingleton, DisposableBean {
  private final BeanFactory beans;
  private final String member;
  private final Executor afterASecond;
  private volatile boolean isClosed;

  public ElectionMeters(BeanFactory beans, String member) {
    this.beans = beans;
    this.member = member;
    this.afterASecond =
        ModuleThreads.timer("raftlog-" + member + "-election-meters", 1)
            .after(Duration.ofSeconds(1));
  }

  @Override
  public void afterSingletonsInstantiated() {
    beans
        .getBeanProvider(MeterRegistry.class)
        .ifUnique(
            registry ->
                beans
                    .getBeanProvider(Table.class)
                    .forEach(table -> watch(registry, table, new HashMap<>())));
  }

  /** Adds and removes gauges once a second, because no event reports a new or closed election. */
  private void watch(MeterRegistry registry, Table table, Map<String, List<Gauge>> gauges) {
    if (isClosed) {
      return;
    }
    List<String> names = table.elections().stream().map(Election::name).toList();
    gauges.forEach(
        (name, registered) -> {
          if (!names.contains(name)) {
            registered.forEach(registry::remove);
          }
        });
    gauges.keySet().retainAll(names);
    names.forEach(name -> gauges.computeIfAbsent(name, added -> register(registry, table, added)));
    afterASecond.execute(() -> watch(registry, table, gauges));
  }

  private List<Gauge> register(MeterRegistry registry, Table table, String name) {
    Tags tags = Tags.of("member", member, "log", table.logId(), "election", name);
    return List.of(
        Gauge.builder("raftlog.table.election.leader", () -> flag(table, name, Election::isLeader))
            .description("Whether this instance leads the election")
            .tags(tags)
            .register(registry),
        Gauge.builder(
                "raftlog.table.election.problem",
                () -> flag(table, name, election -> election.problem().isPresent()))
            .description("Whether this instance cannot lead or follow the election")
            .tags(tags)
            .register(registry));
  }

  private static int flag(Table table, String name, Predicate<Election> condition) {
    return table.elections().stream().filter(each -> each.name().equals(name)).anyMatch(condition)
        ? 1
        : 0;
  }

  @Override
  public void destroy() {
    isClosed = true;
  }
}
