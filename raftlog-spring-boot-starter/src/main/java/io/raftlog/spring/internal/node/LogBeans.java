package io.raftlog.spring.internal.node;

import io.raftlog.RaftLog;
import io.raftlog.RaftLogs;
import io.raftlog.spring.internal.properties.ImageBuild;
import io.raftlog.spring.internal.properties.UnknownProperties;
import java.util.Set;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.aot.BeanRegistrationAotProcessor;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.RuntimeBeanReference;
import org.springframework.beans.factory.support.AutowireCandidateQualifier;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;

/**
 * Registers a {@link RaftLog} bean for each of {@code raftlog.logs}, with the log's id as its
 * qualifier. The log that stores the replicated table ({@code raftlog.table.log}) gets no bean,
 * because only the table may write to it.
 *
 * <p>An application that was processed ahead of time (AOT) runs no registrars. Its log beans are
 * left out of the generated code, and {@link #afterAot} registers those of the deployment.
 */
public final class LogBeans implements ImportBeanDefinitionRegistrar {
  private final Environment environment;

  LogBeans(Environment environment) {
    this.environment = environment;
  }

  @Override
  public void registerBeanDefinitions(
      AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
    register(environment, registry);
    if (ImageBuild.isAotProcessing()) {
      RootBeanDefinition definition = new RootBeanDefinition(LogBeans.class);
      definition.setTargetType(BeanFactoryPostProcessor.class);
      definition.setUniqueFactoryMethodName("afterAot");
      definition.setAutowireMode(RootBeanDefinition.AUTOWIRE_CONSTRUCTOR);
      registry.registerBeanDefinition("raftLogLogBeans", definition);
    }
  }

  static BeanFactoryPostProcessor afterAot(Environment environment) {
    return beans -> {
      if (!ImageBuild.isAotProcessing()) {
        register(environment, (BeanDefinitionRegistry) beans);
      }
    };
  }

  private static void register(Environment environment, BeanDefinitionRegistry registry) {
    String tableLog = Binder.get(environment).bind("raftlog.table.log", String.class).orElse("");
    for (String id :
        UnknownProperties.withoutValues(
                () -> Binder.get(environment).bind("raftlog.logs", Bindable.setOf(String.class)))
            .orElse(Set.of())) {
      if (id.equals(tableLog.strip())) {
        continue;
      }
      RootBeanDefinition definition = new RootBeanDefinition(LogBeans.class);
      definition.setTargetType(RaftLog.class);
      definition.setFactoryMethodName("log");
      definition
          .getConstructorArgumentValues()
          .addIndexedArgumentValue(0, new RuntimeBeanReference(RaftLogs.class));
      definition.getConstructorArgumentValues().addIndexedArgumentValue(1, id);
      definition.addQualifier(new AutowireCandidateQualifier(Qualifier.class, id));
      definition.setAttribute(BeanRegistrationAotProcessor.IGNORE_REGISTRATION_ATTRIBUTE, true);
      registry.registerBeanDefinition("raftLog." + id, definition);
    }
  }

  static RaftLog log(RaftLogs node, String id) {
    return node.log(id);
  }
}
