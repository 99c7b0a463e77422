package io.raftlog.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a {@code @Scheduled} method only on the instance that leads the application's election. The
 * other instances skip the call. Requires {@code raftlog.table.log} and {@code
 * spring.application.name}.
 *
 * <p>One election serves all such methods, so all candidates must schedule the same methods. A
 * firing can be missed or repeated when the leader changes. A running call is not interrupted when
 * its instance stops leading.
 *
 * <p>The method must return {@code void}, and must not be private, static or final. As with
 * {@code @Transactional}, a call from within the same bean is not intercepted.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface RaftLogLeaderOnly {}
