package io.raftlog.spring.internal.elections;

import io.raftlog.spring.internal.StartFailure;
import java.util.stream.Stream;
import org.springframework.beans.factory.CannotLoadBeanClassException;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Rejects a job whose {@code @SchedulerLock} has no effect, because every instance would run it.
 * Uses class names, because the starter does not depend on shedlock-spring.
 */
public final class UnusedLocks {
  private static final String LOCK = "net.javacrumbs.shedlock.spring.annotation.SchedulerLock";

  /** The type of a bean that {@code @EnableSchedulerLock} defines in each of its modes. */
  private static final String EXTRACTOR =
      "net.javacrumbs.shedlock.spring.ExtendedLockConfigurationExtractor";

  private UnusedLocks() {}

  /** Fails the startup if scheduling is enabled, ShedLock is not, and a bean has a locked job. */
  public static void check(ConfigurableListableBeanFactory beans) {
    ClassLoader loader = beans.getBeanClassLoader();
    if (!beans.containsBean(TaskManagementConfigUtils.SCHEDULED_ANNOTATION_PROCESSOR_BEAN_NAME)
        || !ClassUtils.isPresent(EXTRACTOR, loader)
        || beans.getBeanNamesForType(ClassUtils.resolveClassName(EXTRACTOR, loader), true, false)
                .length
            > 0) {
      return;
    }
    for (String name : beans.getBeanDefinitionNames()) {
      if (hasLockedJob(beans, name)) {
        throw new StartFailure(
            "the @SchedulerLock of bean %s has no effect, so every instance would run its job"
                .formatted(name),
            "Add @EnableSchedulerLock to a configuration class.",
            null);
      }
    }
  }

  private static boolean hasLockedJob(ListableBeanFactory beans, String name) {
    try {
      Class<?> type = beans.getType(name, false);
      return type != null
          && Stream.of(ReflectionUtils.getAllDeclaredMethods(type))
              .anyMatch(method -> MergedAnnotations.from(method).isPresent(LOCK));
    } catch (CannotLoadBeanClassException | IllegalStateException e) {
      // The bean refers to a class that is absent, so Spring cannot schedule its methods either.
      return false;
    }
  }
}
