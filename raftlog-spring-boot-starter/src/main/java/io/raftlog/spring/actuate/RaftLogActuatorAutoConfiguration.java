package io.raftlog.spring.actuate;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftlog.RaftLogs;
import io.raftlog.jdbc.Database;
import io.raftlog.micrometer.RaftLogMetrics;
import io.raftlog.spring.RaftLogAutoConfiguration;
import io.raftlog.spring.RaftLogJdbcAutoConfiguration;
import io.raftlog.spring.RaftLogListeners;
import io.raftlog.spring.internal.InstanceHealth;
import io.raftlog.spring.internal.OutboxReports;
import io.raftlog.table.Table;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.Ordered;

/**
 * Adds the health indicator, the metrics and the endpoints. Spring Boot 3 and 4 have their health
 * classes in different packages.
 */
@AutoConfiguration(after = {RaftLogAutoConfiguration.class, RaftLogJdbcAutoConfiguration.class})
// An earlier position would pull RaftLogJdbcAutoConfiguration forward too.
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnBean(RaftLogListeners.class)
public final class RaftLogActuatorAutoConfiguration {
  RaftLogActuatorAutoConfiguration() {}

  @Bean
  @Lazy
  ActuatorReport raftLogActuatorReport(
      RaftLogs node,
      InstanceHealth health,
      RaftLogListeners listeners,
      ObjectProvider<OutboxReports> outbox,
      ObjectProvider<Table> tables) {
    return new ActuatorReport(
        node, health, listeners, outbox.getIfAvailable(), tables.stream().toList());
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
  static class Endpoints {
    @Bean
    @ConditionalOnAvailableEndpoint
    RaftLogEndpoint raftLogEndpoint(ActuatorReport report) {
      return new RaftLogEndpoint(report);
    }

    /**
     * Creates the endpoint that moves offsets. It must be enabled by its own access property, so
     * that a default access level for all endpoints cannot enable it by accident.
     */
    @Bean
    @ConditionalOnAvailableEndpoint
    @ConditionalOnProperty(
        name = "management.endpoint.raftlogmove.access",
        havingValue = "unrestricted")
    @ConditionalOnSingleCandidate(Database.class)
    RaftLogMoveEndpoint raftLogMoveEndpoint(RaftLogs node, ObjectProvider<Database> database) {
      return new RaftLogMoveEndpoint(node, database::getObject);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(ConditionalOnEnabledHealthIndicator.class)
  static class Boot3Health {
    @Bean
    @ConditionalOnMissingBean(name = "raftlogHealthIndicator")
    @ConditionalOnEnabledHealthIndicator("raftlog")
    HealthIndicator raftlogHealthIndicator(ActuatorReport report) {
      return () ->
          report.health((status, details) -> Health.status(status).withDetails(details).build());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(org.springframework.boot.health.contributor.HealthIndicator.class)
  static class Boot4Health {
    @Bean
    @ConditionalOnMissingBean(name = "raftlogHealthIndicator")
    @org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator(
        "raftlog")
    org.springframework.boot.health.contributor.HealthIndicator raftlogHealthIndicator(
        ActuatorReport report) {
      return () ->
          report.health(
              (status, details) ->
                  org.springframework.boot.health.contributor.Health.status(status)
                      .withDetails(details)
                      .build());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass({MeterRegistry.class, RaftLogMetrics.class})
  static class Metrics {
    @Bean
    @ConditionalOnMissingBean
    RaftLogMetrics raftLogMetrics(InstanceHealth health) {
      return new RaftLogMetrics(health.forMetrics());
    }

    /**
     * Binds the metrics to the registry in case the application does not use Spring Boot Actuator.
     * If Actuator is present, it binds them too, and the second binding has no effect.
     */
    @Bean
    SmartInitializingSingleton raftLogMetricsBinding(
        RaftLogMetrics metrics, ObjectProvider<MeterRegistry> registry) {
      return () -> registry.ifUnique(metrics::bindTo);
    }
  }
}
