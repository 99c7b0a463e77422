package io.raftlog.spring.internal.properties;

import io.raftlog.spring.internal.StartFailure;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionBuilder;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;

/**
 * Fails the startup of an application that was processed ahead of time (AOT), if a setting that
 * selects its beans differs from the build. These settings cannot be read at run time, because the
 * application's own conditional beans depend on them. Owned by the thread that starts the context.
 */
public final class FrozenSettings implements BeanFactoryPostProcessor {
  /** Stores the settings of the build in a bean definition, from which Spring generates code. */
  public static final class Registrar implements ImportBeanDefinitionRegistrar {
    private final Environment environment;

    Registrar(Environment environment) {
      this.environment = environment;
    }

    @Override
    public void registerBeanDefinitions(
        AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
      if (ImageBuild.isAotProcessing() && !registry.containsBeanDefinition(BEAN)) {
        registry.registerBeanDefinition(
            BEAN,
            BeanDefinitionBuilder.rootBeanDefinition(FrozenSettings.class)
                .addConstructorArgValue(new Conditions.Enabled().holds(environment))
                .addConstructorArgValue(new Conditions.Client().holds(environment))
                .addConstructorArgValue(new Conditions.Table().holds(environment))
                .getBeanDefinition());
      }
    }
  }

  private static final String BEAN = "raftLogFrozenSettings";

  private final boolean wasEnabled;
  private final boolean wasClient;
  private final boolean hadTable;

  FrozenSettings(boolean wasEnabled, boolean wasClient, boolean hadTable) {
    this.wasEnabled = wasEnabled;
    this.wasClient = wasClient;
    this.hadTable = hadTable;
  }

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    Environment environment =
        beans.getBean(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, Environment.class);
    String built = describe(wasEnabled, wasClient, hadTable);
    String current =
        describe(
            new Conditions.Enabled().holds(environment),
            // A training run may lack raftlog.servers, because it connects to no member.
            ImageBuild.isTrainingRun() ? wasClient : new Conditions.Client().holds(environment),
            new Conditions.Table().holds(environment));
    if (!built.equals(current)) {
      throw new StartFailure(
          "this application was processed ahead of time (Spring AOT) %s, and cannot start %s"
              .formatted(built, current),
          "Start it with -Dspring.aot.enabled=false, or process it with this deployment's raftlog.enabled, raftlog.servers and raftlog.table.log.",
          null);
    }
  }

  private static String describe(boolean isEnabled, boolean isClient, boolean hasTable) {
    return isEnabled
        ? "as a %s %s a table"
            .formatted(isClient ? "client" : "member", hasTable ? "with" : "without")
        : "with raftlog.enabled=false";
  }
}
