package io.raftlog.spring;

import io.raftlog.RaftLogNode;
import io.raftlog.admin.AdminServer;
import java.util.Objects;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/**
 * Starts a node from {@link RaftLogProperties}, without waiting for the other members. At a
 * shutdown the listeners stop first. Spring then destroys each bean before those that it uses: the
 * application's, the template, the node.
 */
@AutoConfiguration(before = ApplicationAvailabilityAutoConfiguration.class)
@ConditionalOnProperty(name = "raftlog.enabled", matchIfMissing = true)
@EnableConfigurationProperties(RaftLogProperties.class)
@Import(LogBeans.class)
public final class RaftLogAutoConfiguration {
  RaftLogAutoConfiguration() {}

  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static ConfigurationPropertiesBindHandlerAdvisor raftLogPropertiesBinding(
      ConfigurableEnvironment environment) {
    return handler -> new PropertiesBinding(handler, environment);
  }

  @Bean
  static MachineBeans raftLogMachineBeans(Environment environment) {
    return new MachineBeans(environment);
  }

  @Bean
  BundleCertificates raftLogBundleCertificates(ApplicationContext context) {
    return new BundleCertificates(context, context);
  }

  @Bean
  @Lazy(false) // The other members need this one, whether the application uses it or not.
  @ConditionalOnMissingBean
  RaftLogNode raftLogNode(
      RaftLogProperties properties,
      Environment environment,
      BundleCertificates bundles,
      ObjectProvider<RaftLogNodeCustomizer> customizers) {
    RaftLogNode.Builder builder =
        StartFailure.ofProperties(
            () ->
                NodeBuilders.from(
                    properties, environment.getProperty("spring.application.name"), bundles));
    customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
    return StartFailure.ofProperties(builder::start);
  }

  @Bean
  @Lazy(false)
  @ConditionalOnProperty(name = "spring.main.keep-alive", matchIfMissing = true)
  KeepAlive raftLogKeepAlive(RaftLogNode node) {
    return new KeepAlive(node);
  }

  @Bean
  @ConditionalOnMissingBean
  PayloadConverter raftLogPayloadConverter(ConfigurableListableBeanFactory beans) {
    return JsonConverters.find(beans);
  }

  @Bean
  @Lazy(false)
  Observations raftLogObservations(ConfigurableListableBeanFactory beans) {
    return ClassUtils.isPresent(
            "io.micrometer.observation.ObservationRegistry", beans.getBeanClassLoader())
        ? new MicrometerObservations(beans)
        : Observations.NONE;
  }

  @Bean
  @ConditionalOnMissingBean
  RaftLogTemplate raftLogTemplate(
      RaftLogNode node,
      PayloadConverter converter,
      RaftLogProperties properties,
      Observations observations) {
    String producerId = Objects.requireNonNullElse(properties.producerId(), "spring/" + node.id());
    return StartFailure.ofProperties(
        () -> {
          // Instances with the same unresolved placeholder would fence each other.
          Assert.isTrue(
              !producerId.contains("${"),
              "set the placeholder in raftlog.producer-id=" + producerId);
          return new RaftLogTemplate(
              node, producerId, converter, properties.shutdownTimeout(), observations);
        });
  }

  @Bean
  @Lazy(false)
  RaftLogListeners raftLogListeners(
      ConfigurableListableBeanFactory beans,
      Environment environment,
      RaftLogNode node,
      PayloadConverter converter,
      RaftLogProperties properties,
      Observations observations) {
    return new RaftLogListeners(beans, environment, node, converter, properties, observations);
  }

  @Bean
  @ConditionalOnMissingBean(ApplicationAvailability.class)
  @ConditionalOnProperty(name = "raftlog.probes", matchIfMissing = true)
  ApplicationAvailabilityBean applicationAvailability(ObjectProvider<RaftLogNode> node) {
    return new NodeAvailability(node);
  }

  @Bean
  @Lazy(false)
  @ConditionalOnMissingBean
  @ConditionalOnProperty(name = "raftlog.admin.enabled", havingValue = "true")
  @Conditional(AdminCondition.class)
  AdminServer raftLogAdminServer(
      RaftLogNode node, RaftLogProperties properties, BundleCertificates bundles) {
    return StartFailure.ofProperties(
        () -> NodeBuilders.admin(node, properties.admin(), bundles).start());
  }
}
