package io.raftlog;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a type or method that is public so that raftlog's own modules, such as raftlog-jdbc, can
 * use it. Applications do not normally need it, and the manual leaves it out. A hook stays as
 * compatible as the rest of the API, so your own integration of a database or framework may use it.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface ModuleHook {}
