package io.raftlog.starters;

import com.zaxxer.hikari.HikariDataSource;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * A company's starter that declares no order. Its package sorts between raftlog's starter and
 * Spring Boot, so its bean is lost if raftlog moves Spring Boot's configurations forward.
 */
@AutoConfiguration
class CompanyAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean(DataSource.class)
  HikariDataSource companyDataSource() {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl("jdbc:h2:mem:company");
    return pool;
  }
}
