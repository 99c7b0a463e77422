package io.raftlog.threads;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a public static method as a thread test. Its class must be listed in {@link ThreadTest}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Schedules {
  /** The number of schedules that CI runs. Their seeds start at 1. */
  int value();
}
