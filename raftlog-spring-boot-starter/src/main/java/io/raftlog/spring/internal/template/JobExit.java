package io.raftlog.spring.internal.template;

import io.raftlog.spring.internal.properties.Conditions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.ExitCodeGenerator;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/**
 * Gives a job a non-zero exit code if a record of its templates may be lost. A template's close
 * cannot do that, because Spring only logs its exception. Thread-safe.
 */
public final class JobExit
    implements ApplicationListener<AvailabilityChangeEvent<?>>, SmartInitializingSingleton {
  private static final Logger LOG = LoggerFactory.getLogger(JobExit.class);

  private final ConfigurableApplicationContext context;

  /** Waits for the templates' unchecked appends, and throws if a record may be lost. */
  private final Runnable flush;

  public JobExit(ConfigurableApplicationContext context, Runnable flush) {
    this.context = context;
    this.flush = flush;
  }

  /**
   * Joins {@code SpringApplication.exit}. A bean definition would displace Spring Batch's
   * generator, which exists only if the application has no other.
   */
  @Override
  public void afterSingletonsInstantiated() {
    ExitCodeGenerator generator = this::exitCode;
    context.getBeanFactory().registerSingleton("raftLogExitCodeGenerator", generator);
  }

  private int exitCode() {
    try {
      flush.run();
      return 0;
    } catch (RuntimeException e) {
      LOG.error("the application exits with code 1, because a record may be lost", e);
      return 1;
    }
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }

  /**
   * Fails {@code SpringApplication.run}. Its last step is this event, which follows the runners and
   * all listeners of {@code ApplicationReadyEvent}.
   */
  @Override
  public void onApplicationEvent(AvailabilityChangeEvent<?> event) {
    if (event.getState() == ReadinessState.ACCEPTING_TRAFFIC
        && context.equals(event.getSource())
        && isJob()) {
      flush.run();
    }
  }

  /** Whether neither raftlog, a web server nor a scheduler keeps the JVM running. */
  private boolean isJob() {
    Environment environment = context.getEnvironment();
    return !new Conditions.KeepAlive().holds(environment)
        && !environment.containsProperty("local.server.port")
        && !hasSchedulerThreads(environment);
  }

  private boolean hasSchedulerThreads(Environment environment) {
    // Virtual threads are daemons.
    return !environment.getProperty("spring.threads.virtual.enabled", Boolean.class, false)
        && context.getBeansOfType(ScheduledTaskHolder.class, false, false).values().stream()
            .anyMatch(holder -> !holder.getScheduledTasks().isEmpty());
  }
}
