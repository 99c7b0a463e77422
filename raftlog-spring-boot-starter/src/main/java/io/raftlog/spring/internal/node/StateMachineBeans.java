package io.raftlog.spring.internal.node;

import io.raftlog.RaftLogNode;
import io.raftlog.RaftLogs;
import io.raftlog.Replicated;
import io.raftlog.StateMachine;
import io.raftlog.StateOptions;
import io.raftlog.TypedReplicated;
import io.raftlog.TypedStateMachine;
import io.raftlog.spring.RaftLogStateMachine;
import io.raftlog.spring.internal.StartFailure;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.aot.BeanRegistrationAotProcessor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.NamedBeanHolder;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** Registers a {@link Replicated} bean for each class with {@link RaftLogStateMachine}. */
public final class StateMachineBeans implements BeanFactoryPostProcessor {
  private final Environment environment;

  public StateMachineBeans(Environment environment) {
    this.environment = environment;
  }

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    for (String name : beans.getBeanDefinitionNames()) {
      BeanDefinition state = beans.getBeanDefinition(name);
      Class<?> type = annotatedClass(state, beans);
      if (type != null) {
        check(StateMachine.class.isAssignableFrom(type), name, "it must implement StateMachine");
        check(
            state.isPrototype(),
            name,
            "it must be a prototype bean, because the node needs a new instance for each empty state");
        // Forbid injecting the state machine class itself. Spring would inject a separate instance,
        // which never receives commands.
        state.setAutowireCandidate(false);
        ((BeanDefinitionRegistry) beans)
            .registerBeanDefinition(name + ".replicated", definition(beans, name, type));
      }
    }
  }

  private static @Nullable Class<?> annotatedClass(
      BeanDefinition state, ConfigurableListableBeanFactory beans) {
    if (state instanceof AnnotatedBeanDefinition scanned) {
      return scanned.getFactoryMethodMetadata() == null
              && scanned.getMetadata().isAnnotated(RaftLogStateMachine.class.getName())
          ? ClassUtils.resolveClassName(
              scanned.getMetadata().getClassName(), beans.getBeanClassLoader())
          : null;
    }
    // A definition that Spring generated ahead of time has a class, but no annotation metadata.
    return state instanceof AbstractBeanDefinition generated
            && generated.isPrototype()
            && generated.hasBeanClass()
            && generated.getFactoryMethodName() == null
            && AnnotatedElementUtils.isAnnotated(
                generated.getBeanClass(), RaftLogStateMachine.class)
        ? generated.getBeanClass()
        : null;
  }

  private BeanDefinition definition(
      ConfigurableListableBeanFactory beans, String name, Class<?> type) {
    RootBeanDefinition definition = new RootBeanDefinition();
    ResolvableType state = ResolvableType.forClass(type);
    ResolvableType typed = state.as(TypedStateMachine.class);
    definition.setTargetType(
        TypedStateMachine.class.isAssignableFrom(type)
            ? ResolvableType.forClassWithGenerics(
                TypedReplicated.class, state, typed.getGeneric(0), typed.getGeneric(1))
            : ResolvableType.forClassWithGenerics(Replicated.class, state));
    definition.setInstanceSupplier(() -> start(beans, name, type));
    // Exclude the bean from ahead-of-time processing, because Spring cannot generate code for an
    // instance supplier. This class registers the bean again at run time.
    definition.setAttribute(BeanRegistrationAotProcessor.IGNORE_REGISTRATION_ATTRIBUTE, true);
    // Start the state machine even if no bean injects it, because it affects readiness and must run
    // its timers.
    definition.setLazyInit(false);
    return definition;
  }

  private Object start(ConfigurableListableBeanFactory beans, String name, Class<?> type) {
    RaftLogStateMachine annotation =
        Objects.requireNonNull(
            AnnotatedElementUtils.findMergedAnnotation(type, RaftLogStateMachine.class));
    String log = environment.resolveRequiredPlaceholders(annotation.log());
    NamedBeanHolder<RaftLogs> holder = beans.resolveNamedBean(RaftLogs.class);
    if (!(holder.getBeanInstance() instanceof RaftLogNode node)) {
      throw new StartFailure(
          "@RaftLogStateMachine %s: this instance is a client, and only members run state machines"
              .formatted(name),
          "Add @ConditionalOnRaftLogMember to the class, and to the beans that inject its Replicated. RaftLogs.commands(\"%s\") reaches the state machine from members and clients."
              .formatted(log),
          null);
    }
    check(
        node.findLog(log).isPresent(),
        name,
        "add its log \"%s\" to raftlog.logs; this node has %s".formatted(log, node.logs()));
    StateOptions options =
        annotation.options().isEmpty()
            ? StateOptions.DEFAULT
            : beans.getBean(annotation.options(), StateOptions.class);
    // Create the state machine's dependencies now, so that a missing bean fails the startup. Spring
    // then closes the state machine before those beans and before the node.
    Object empty = beans.getBean(name);
    beans.registerDependentBean(name, name + ".replicated");
    beans.registerDependentBean(holder.getBeanName(), name + ".replicated");
    return empty instanceof TypedStateMachine
        ? startTyped(node, log, () -> beans.getBean(name), options)
        : node.replicated(log, () -> beans.getBean(name, StateMachine.class), options);
  }

  // The cast is safe, because the bean definition declares the real type arguments to Spring.
  @SuppressWarnings("unchecked")
  private static Object startTyped(
      RaftLogNode node, String log, Supplier<Object> states, StateOptions options) {
    return node.replicatedTyped(
        log, () -> (TypedStateMachine<Object, Object>) states.get(), options);
  }

  private static void check(boolean holds, String name, String rule) {
    if (!holds) {
      throw new StartFailure(
          "@RaftLogStateMachine " + name + ": " + rule, "Correct the state machine.", null);
    }
  }
}
