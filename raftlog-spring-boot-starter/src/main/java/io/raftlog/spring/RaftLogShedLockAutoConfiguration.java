package io.raftlog.spring;

import io.raftlog.table.Table;
import io.raftlog.table.shedlock.TableLockProvider;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;

/**
 * Stores ShedLock's locks in the {@link Table}, if the application has ShedLock and a table but no
 * other {@code LockProvider}. Runs last, so that it sees the providers of other
 * auto-configurations.
 */
@AutoConfiguration(after = RaftLogTableAutoConfiguration.class)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(name = "net.javacrumbs.shedlock.core.ExtensibleLockProvider")
public final class RaftLogShedLockAutoConfiguration {
  RaftLogShedLockAutoConfiguration() {}

  @Bean
  @ConditionalOnBean(name = "raftLogTable")
  @ConditionalOnMissingBean(LockProvider.class)
  TableLockProvider raftLogLockProvider(
      @Qualifier("raftLogTable") Table table, Environment environment) {
    return new TableLockProvider(
        table, environment.getProperty("spring.application.name", "application").strip());
  }
}
