package io.raftlog.spring.internal.node;

import io.raftlog.RaftLogs;
import io.raftlog.spring.RaftLogNodeCustomizer;
import io.raftlog.spring.RaftLogOutbox;
import io.raftlog.spring.RaftLogTemplate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.util.ClassUtils;

/**
 * Makes Spring close the application's executors and schedulers before the templates, the outbox
 * and the node, so that a task that they wait for can still append. An executor that the node
 * depends on keeps its place, because it may have to complete the node's futures. Stateless.
 */
public final class ShutdownOrder implements ApplicationListener<ContextClosedEvent> {
  private static final String QUARTZ = "org.quartz.Scheduler";

  private final ConfigurableListableBeanFactory beans;

  public ShutdownOrder(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }

  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    Set<String> executors = namesOf(Executor.class, TaskScheduler.class);
    if (ClassUtils.isPresent(QUARTZ, beans.getBeanClassLoader())) {
      executors.addAll(namesOf(ClassUtils.resolveClassName(QUARTZ, beans.getBeanClassLoader())));
    }
    Set<String> needed = new HashSet<>();
    namesOf(RaftLogTemplate.class, RaftLogOutbox.class, RaftLogs.class, RaftLogNodeCustomizer.class)
        .forEach(name -> addWithDependencies(name, needed));
    executors.removeAll(needed);
    // Keep Spring's order among the executors, which is the reverse of their creation.
    List<String> ordered = new ArrayList<>(List.of(beans.getSingletonNames()));
    ordered.retainAll(executors);
    Collections.reverse(ordered);
    for (String closedLater : namesOf(RaftLogTemplate.class, RaftLogOutbox.class, RaftLogs.class)) {
      ordered.forEach(executor -> beans.registerDependentBean(closedLater, executor));
    }
  }

  private Set<String> namesOf(Class<?>... types) {
    Set<String> names = new LinkedHashSet<>();
    for (Class<?> type : types) {
      names.addAll(List.of(beans.getBeanNamesForType(type, false, false)));
    }
    return names;
  }

  private void addWithDependencies(String name, Set<String> names) {
    if (names.add(name)) {
      for (String dependency : beans.getDependenciesForBean(name)) {
        addWithDependencies(dependency, names);
      }
    }
  }
}
