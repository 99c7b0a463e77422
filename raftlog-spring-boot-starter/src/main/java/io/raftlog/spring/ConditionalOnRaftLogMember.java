package io.raftlog.spring;

import io.raftlog.spring.internal.properties.Conditions;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Conditional;

/**
 * Registers a bean only on members, and not on clients (instances that set {@code
 * raftlog.servers}). Use it for state machines, and for beans that depend on the {@link
 * io.raftlog.RaftLogNode}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@Conditional(Conditions.Member.class)
public @interface ConditionalOnRaftLogMember {}
