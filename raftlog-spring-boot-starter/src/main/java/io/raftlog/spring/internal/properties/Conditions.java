package io.raftlog.spring.internal.properties;

import java.util.List;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Chooses the beans of a member or a client. Spring Boot prints a condition's message when a
 * required bean is missing.
 */
public final class Conditions {
  private Conditions() {}

  /** A condition that depends only on properties. */
  public abstract static class OfProperties extends SpringBootCondition {
    abstract ConditionOutcome outcome(Binder properties);

    public boolean holds(Environment environment) {
      return outcome(Binder.get(environment)).isMatch();
    }

    @Override
    public ConditionOutcome getMatchOutcome(
        ConditionContext context, AnnotatedTypeMetadata metadata) {
      return outcome(Binder.get(context.getEnvironment()));
    }
  }

  /**
   * The condition of a bean that each deployment may turn on or off. Spring AOT evaluates
   * conditions only during the build, so there it always matches. The bean's method must call
   * {@link #holds}.
   */
  public abstract static class OfDeployment extends OfProperties {
    @Override
    public ConditionOutcome getMatchOutcome(
        ConditionContext context, AnnotatedTypeMetadata metadata) {
      return ImageBuild.isAotProcessing()
          ? ConditionOutcome.match()
          : super.getMatchOutcome(context, metadata);
    }
  }

  public static final class KeepAlive extends OfDeployment {
    @Override
    ConditionOutcome outcome(Binder properties) {
      return isNotFalse(properties, "spring.main.keep-alive");
    }
  }

  public static final class Probes extends OfDeployment {
    @Override
    ConditionOutcome outcome(Binder properties) {
      return isNotFalse(properties, "raftlog.probes");
    }
  }

  public static final class Enabled extends OfProperties {
    @Override
    ConditionOutcome outcome(Binder properties) {
      return isNotFalse(properties, "raftlog.enabled");
    }
  }

  public static final class Member extends OfProperties {
    @Override
    ConditionOutcome outcome(Binder properties) {
      return isClient(properties)
          ? ConditionOutcome.noMatch(
              "raftlog.servers makes this instance a client. Inject RaftLogs instead of RaftLogNode, or add @ConditionalOnRaftLogMember to your bean")
          : ConditionOutcome.match();
    }
  }

  public static final class Client extends OfProperties {
    @Override
    ConditionOutcome outcome(Binder properties) {
      return isClient(properties)
          ? ConditionOutcome.match()
          : ConditionOutcome.noMatch(
              "this instance is a member. Inject RaftLogs instead of RaftLogClient");
    }
  }

  public static final class Admin extends OfDeployment {
    @Override
    ConditionOutcome outcome(Binder properties) {
      String enabled = text(properties, "raftlog.admin.enabled");
      boolean isEnabled =
          enabled.isEmpty()
              ? properties.bind("raftlog.admin.console", Boolean.class).orElse(false)
              : Boolean.parseBoolean(enabled);
      return isEnabled
          ? mayListen(properties, "raftlog.admin.address")
          : ConditionOutcome.noMatch("raftlog.admin.enabled is not true");
    }
  }

  public static final class Serve extends OfDeployment {
    @Override
    ConditionOutcome outcome(Binder properties) {
      return text(properties, "raftlog.serve.address").isEmpty()
          ? ConditionOutcome.noMatch("raftlog.serve.address is not set")
          : mayListen(properties, "raftlog.serve.address");
    }
  }

  public static final class Table extends OfProperties {
    @Override
    ConditionOutcome outcome(Binder properties) {
      return text(properties, "raftlog.table.log").isEmpty()
          ? ConditionOutcome.noMatch("raftlog.table.log is not set")
          : ConditionOutcome.match();
    }
  }

  private static boolean isClient(Binder properties) {
    List<String> servers =
        UnknownProperties.withoutValues(
                () -> properties.bind("raftlog.servers", Bindable.listOf(String.class)))
            .orElse(List.of());
    // A training run keeps the role, because the application's beans may depend on it.
    return !inMemory(properties).orElse(false) && !String.join("", servers).isBlank();
  }

  /**
   * Matches unless an in-memory node would listen on a fixed port. That port would conflict,
   * because Spring keeps several test contexts open concurrently.
   */
  private static ConditionOutcome mayListen(Binder properties, String address) {
    return inMemory(properties).orElse(ImageBuild.isTrainingRun())
            && !text(properties, address).endsWith(":0")
        ? ConditionOutcome.noMatch(
            "raftlog.in-memory is true, and the port of " + address + " is not 0")
        : ConditionOutcome.match();
  }

  static BindResult<Boolean> inMemory(Binder properties) {
    return properties.bind("raftlog.in-memory", Boolean.class);
  }

  private static ConditionOutcome isNotFalse(Binder properties, String name) {
    return text(properties, name).equalsIgnoreCase("false")
        ? ConditionOutcome.noMatch(name + " is false")
        : ConditionOutcome.match();
  }

  private static String text(Binder properties, String name) {
    return properties.bind(name, String.class).orElse("").strip();
  }
}
