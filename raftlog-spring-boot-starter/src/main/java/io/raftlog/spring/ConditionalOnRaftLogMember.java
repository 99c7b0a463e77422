package io.raftlog.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Conditional;

/**
 * Leaves a bean out on a client, which is an instance with {@code raftlog.servers}. It is for state
 * machines, and for beans that take the {@link io.raftlog.RaftLogNode}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@Conditional(Conditions.Member.class)
public @interface ConditionalOnRaftLogMember {}
