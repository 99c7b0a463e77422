package io.raftlog.spring;

import io.raftlog.RaftLogs;
import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanExpressionException;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanExpressionContext;
import org.springframework.beans.factory.config.BeanExpressionResolver;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.Environment;
import org.springframework.util.Assert;

/**
 * Finds the methods with {@link RaftLogListener}, and runs them. Thread-safe: starts and stops take
 * a lock.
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
  private final RaftLogs node;
  private final PayloadConverter converter;
  private final RaftLogProperties properties;
  private final Observations observations;
  private final List<ListenerLoop> loops = new CopyOnWriteArrayList<>();
  private final Map<ListenerLoop, Thread> threads = new LinkedHashMap<>();
  private final ReentrantLock lock = new ReentrantLock();
  private volatile boolean running;

  RaftLogListeners(
      ConfigurableListableBeanFactory beans,
      Environment environment,
      RaftLogs node,
      PayloadConverter converter,
      RaftLogProperties properties,
      Observations observations) {
    this.beans = beans;
    this.environment = environment;
    this.node = node;
    this.converter = converter;
    this.properties = properties;
    this.observations = observations;
  }

  /** {@return the state of each listener in this process} */
  public List<ListenerStatus> statuses() {
    return loops.stream().map(ListenerLoop::status).toList();
  }

  @Override
  public void afterSingletonsInstantiated() {
    ListenerSearch search = new ListenerSearch(beans);
    List<String> names = List.of(beans.getBeanNamesForType(Object.class));
    names.forEach(search::createIfItMayListen);
    for (String name : names) {
      search
          .listenersOf(name)
          .forEach(
              (method, annotation) -> add(name, () -> beans.getBean(name), method, annotation));
    }
    // For lazy beans that the search has missed. Added last, so it gets the proxy of a bean that
    // has one.
    beans.addBeanPostProcessor(
        new BeanPostProcessor() {
          @Override
          public Object postProcessAfterInitialization(Object bean, String name) {
            if (!beans.containsSingleton(name)
                && beans.containsBeanDefinition(name)
                && beans.getMergedBeanDefinition(name).isSingleton()) {
              search
                  .listenersIn(name, AopProxyUtils.ultimateTargetClass(bean))
                  .forEach((method, annotation) -> add(name, () -> bean, method, annotation));
            }
            return bean;
          }
        });
  }

  private void add(
      String beanName, Supplier<Object> bean, Method method, RaftLogListener annotation) {
    lock.lock();
    try {
      Assert.isTrue(beans.isSingleton(beanName), "its bean must be a singleton");
      ListenerMethod listener =
          ListenerMethod.of(beanName, bean.get(), method, annotation, this::resolve, converter);
      for (ListenerStatus other : statuses()) {
        boolean same =
            other.log().equals(listener.log())
                && other.subscription().equals(listener.subscription());
        Assert.isTrue(!same || !listener.isDurable(), other.name() + " has the same subscription");
      }
      ListenerCalls calls = new ListenerCalls(listener, observations, beans.getBeanClassLoader());
      ListenerLoop loop = new ListenerLoop(node, listener, calls, properties.listener());
      loops.add(loop);
      if (running) {
        run(loop);
      }
    } catch (IllegalArgumentException | IllegalStateException | BeanExpressionException e) {
      throw StartFailure.ofListener(
          beanName + "." + method.getName(), String.valueOf(e.getMessage()), e);
    } finally {
      lock.unlock();
    }
  }

  /** Resolves placeholders and then expressions, as for {@code @Value}. */
  private String resolve(String text) {
    String resolved = environment.resolveRequiredPlaceholders(text);
    BeanExpressionResolver expressions = beans.getBeanExpressionResolver();
    Object value =
        expressions == null
            ? resolved
            : expressions.evaluate(resolved, new BeanExpressionContext(beans, null));
    if (value instanceof CharSequence || value instanceof Number || value instanceof Enum) {
      return value.toString();
    }
    throw new IllegalArgumentException(text + " must give one name, gives " + value);
  }

  /** Starts the listeners, without waiting for the cluster. */
  @Override
  public void start() {
    lock.lock();
    try {
      if (running) {
        return;
      }
      threads.values().removeIf(thread -> !thread.isAlive());
      Assert.state(
          threads.isEmpty(), "listeners have not ended since the last stop: " + threads.values());
      running = true;
      loops.forEach(this::run);
    } finally {
      lock.unlock();
    }
  }

  private void run(ListenerLoop loop) {
    Thread thread = new Thread(loop, "raftlog-" + node.id() + "-listener-" + loop.status().name());
    thread.setDaemon(true);
    threads.put(loop, thread);
    loop.resume();
    thread.start();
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
      for (Map.Entry<ListenerLoop, Thread> each : threads.entrySet()) {
        ListenerCalls calls = each.getKey().calls();
        if (!calls.isCaller()) {
          awaitOrInterrupt(each.getValue(), calls, deadlineNanos);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      lock.unlock();
    }
  }

  private void awaitOrInterrupt(Thread thread, ListenerCalls calls, long deadlineNanos)
      throws InterruptedException {
    TimeUnit.NANOSECONDS.timedJoin(thread, deadlineNanos - System.nanoTime());
    if (thread.isAlive()) {
      LOG.warn(
          "node={} interrupts {} after {}",
          node.id(),
          thread.getName(),
          properties.shutdownTimeout());
      calls.interrupt();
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
