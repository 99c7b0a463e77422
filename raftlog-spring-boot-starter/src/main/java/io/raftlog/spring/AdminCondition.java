package io.raftlog.spring;

import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Keeps a node in memory from taking a fixed port: Spring keeps several contexts of tests open at
 * once.
 */
final class AdminCondition extends SpringBootCondition {
  @Override
  public ConditionOutcome getMatchOutcome(
      ConditionContext context, AnnotatedTypeMetadata metadata) {
    Binder binder = Binder.get(context.getEnvironment());
    boolean inMemory = binder.bind("raftlog.in-memory", Boolean.class).orElse(false);
    String address = binder.bind("raftlog.admin.address", String.class).orElse("");
    return inMemory && !address.endsWith(":0")
        ? ConditionOutcome.noMatch(
            "raftlog.in-memory is true, and the port of raftlog.admin.address is not 0")
        : ConditionOutcome.match();
  }
}
