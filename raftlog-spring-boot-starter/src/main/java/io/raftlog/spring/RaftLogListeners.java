package io.raftlog.spring;

import io.raftlog.RaftLogNode;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;
import org.springframework.util.Assert;

/**
 * Finds the methods with {@link RaftLogListener}, and runs each on a thread. Thread-safe: starts
 * and stops take a lock.
 */
public final class RaftLogListeners implements SmartInitializingSingleton, SmartLifecycle {
  /**
   * Below the web server's phases: listeners start before the first request, and stop after the
   * last.
   */
  public static final int PHASE = SmartLifecycle.DEFAULT_PHASE - 4096;

  private static final Logger LOG = LoggerFactory.getLogger(RaftLogListeners.class);

  private final ConfigurableListableBeanFactory beans;
  private final Environment environment;
  private final RaftLogNode node;
  private final PayloadConverter converter;
  private final RaftLogProperties properties;
  private final List<ListenerLoop> loops = new CopyOnWriteArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final ReentrantLock lock = new ReentrantLock();
  private volatile boolean running;

  RaftLogListeners(
      ConfigurableListableBeanFactory beans,
      Environment environment,
      RaftLogNode node,
      PayloadConverter converter,
      RaftLogProperties properties) {
    this.beans = beans;
    this.environment = environment;
    this.node = node;
    this.converter = converter;
    this.properties = properties;
  }

  /** {@return the state of each listener in this process} */
  public List<ListenerStatus> statuses() {
    return loops.stream().map(ListenerLoop::status).toList();
  }

  @Override
  public void afterSingletonsInstantiated() {
    for (String name : beans.getBeanNamesForType(Object.class)) {
      Class<?> type = AutoProxyUtils.determineTargetClass(beans, name);
      if (type != null
          && !ScopedProxyUtils.isScopedTarget(name)
          && !type.getName().startsWith("org.springframework.")) {
        MethodIntrospector.MetadataLookup<RaftLogListener> lookup =
            method -> AnnotatedElementUtils.findMergedAnnotation(method, RaftLogListener.class);
        MethodIntrospector.selectMethods(type, lookup)
            .forEach((method, annotation) -> add(name, method, annotation));
      }
    }
  }

  private void add(String beanName, Method method, RaftLogListener annotation) {
    try {
      Assert.isTrue(beans.isSingleton(beanName), "its bean must be a singleton");
      ListenerMethod listener =
          ListenerMethod.of(
              beanName,
              beans.getBean(beanName),
              method,
              annotation,
              environment::resolveRequiredPlaceholders);
      checkLog(listener.log());
      if (!listener.deadLetterLog().isEmpty()) {
        checkLog(listener.deadLetterLog());
      }
      if (converter instanceof JsonConverters.Missing) {
        Assert.isTrue(
            listener.parameters().stream().noneMatch(Payloads::needsConverter),
            JsonConverters.Missing.REASON);
      }
      for (ListenerStatus other : statuses()) {
        boolean same =
            other.log().equals(listener.log())
                && other.subscription().equals(listener.subscription());
        Assert.isTrue(!same || !listener.isDurable(), other.name() + " has the same subscription");
      }
      loops.add(new ListenerLoop(node, listener, converter, properties.listener()));
    } catch (IllegalArgumentException e) {
      throw new IllegalStateException(
          "@RaftLogListener " + beanName + "." + method.getName() + ": " + e.getMessage(), e);
    }
  }

  private void checkLog(String logId) {
    Assert.isTrue(
        node.logs().contains(logId),
        "log \"" + logId + "\" is not among raftlog.logs " + node.logs());
  }

  /** Starts the listeners, without waiting for the cluster. */
  @Override
  public void start() {
    lock.lock();
    try {
      if (running) {
        return;
      }
      threads.removeIf(thread -> !thread.isAlive());
      Assert.state(threads.isEmpty(), "listeners have not ended since the last stop: " + threads);
      running = true;
      for (ListenerLoop loop : loops) {
        Thread thread =
            new Thread(loop, "raftlog-" + node.id() + "-listener-" + loop.status().name());
        thread.setDaemon(true);
        thread.setContextClassLoader(beans.getBeanClassLoader());
        threads.add(thread);
        loop.resume();
        thread.start();
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Blocks until each listener has finished its record. Interrupts those that exceed {@code
   * raftlog.shutdown-timeout}.
   */
  @Override
  public void stop() {
    lock.lock();
    try {
      running = false;
      loops.forEach(ListenerLoop::stop);
      long deadlineNanos = System.nanoTime() + properties.shutdownTimeout().toNanos();
      for (Thread thread : threads) {
        if (!thread.equals(Thread.currentThread())) {
          awaitOrInterrupt(thread, deadlineNanos);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      lock.unlock();
    }
  }

  private void awaitOrInterrupt(Thread thread, long deadlineNanos) throws InterruptedException {
    TimeUnit.NANOSECONDS.timedJoin(thread, deadlineNanos - System.nanoTime());
    if (thread.isAlive()) {
      LOG.warn(
          "node={} interrupts {} after {}",
          node.id(),
          thread.getName(),
          properties.shutdownTimeout());
      thread.interrupt();
      TimeUnit.SECONDS.timedJoin(thread, 1);
    }
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  @Override
  public boolean isAutoStartup() {
    return properties.listener().autoStartup();
  }

  @Override
  public int getPhase() {
    return PHASE;
  }
}
