package io.raftlog.spring;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.raftlog.RaftLogs;
import io.raftlog.spring.actuate.RaftLogActuatorAutoConfiguration;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import org.h2.jdbcx.JdbcConnectionPool;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** An H2 database with a table of invoices. It can go down, and outlives application contexts. */
final class TestDatabase extends DelegatingDataSource implements AutoCloseable {
  @EnableTransactionManagement(proxyTargetClass = true)
  static class Proxies {}

  final JdbcTemplate jdbc = new JdbcTemplate(this);
  final ObservationRegistry observations = ObservationRegistry.create();
  PlatformTransactionManager manager = new JdbcTransactionManager(this);
  volatile boolean isDown;
  volatile boolean isSerializable;
  private final JdbcConnectionPool pool;

  /** Creates another instance's connection to the same database, which can go down separately. */
  TestDatabase(TestDatabase shared) {
    pool = shared.pool;
    setTargetDataSource(pool);
  }

  TestDatabase() {
    pool = JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID(), "", "");
    setTargetDataSource(pool);
    jdbc.execute("CREATE TABLE invoice (id UUID DEFAULT RANDOM_UUID(), item VARCHAR(8))");
  }

  @Override
  public Connection getConnection() throws SQLException {
    if (isDown) {
      throw new SQLException("the database is down", "08001");
    }
    Connection connection = super.getConnection();
    if (isSerializable) {
      connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
    }
    return connection;
  }

  AnnotationConfigApplicationContext start(RaftLogs logs, Object bean, String... settings) {
    return Contexts.start(
        context -> {
          context.getBeanFactory().registerSingleton("node", logs);
          register(context, bean.getClass(), bean);
          addTo(context);
        },
        settings);
  }

  private static <T> void register(
      AnnotationConfigApplicationContext context, Class<T> type, Object bean) {
    context.registerBean("bean", type, () -> type.cast(bean));
  }

  void addTo(AnnotationConfigApplicationContext context) {
    context.getBeanFactory().registerSingleton("dataSource", this);
    context.getBeanFactory().registerSingleton("transactionManager", manager);
    context.getBeanFactory().registerSingleton("observations", observations);
    context.registerBean(SimpleMeterRegistry.class);
    context.register(Proxies.class, Starter.class);
  }

  @ImportAutoConfiguration({
    RaftLogJdbcAutoConfiguration.class,
    RaftLogActuatorAutoConfiguration.class
  })
  static class Starter {}

  void limitConnections(int max) {
    pool.setMaxConnections(max);
  }

  void commit(Runnable work) {
    new TransactionTemplate(manager).executeWithoutResult(status -> work.run());
  }

  void insert(String item) {
    jdbc.update("INSERT INTO invoice (item) VALUES (?)", item);
  }

  List<String> items() {
    return jdbc.queryForList("SELECT item FROM invoice ORDER BY item", String.class);
  }

  static void afterCommit(Runnable action) {
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            action.run();
          }
        });
  }

  @Override
  public void close() {
    pool.dispose();
  }
}
