package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.raftlog.RetryLaterException;
import io.raftlog.harness.database.PostgresServer;
import io.raftlog.harness.faults.TcpProxy;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import io.raftlog.spring.internal.transactions.OutboxRelays;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Breaks the connections of a transactional listener on PostgreSQL with HikariCP. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
@RaftLogCluster(
    nodes = 1,
    logs = {"test", "dead"},
    timeoutSeconds = 60)
class PostgresListenerTest {
  enum Api {
    JDBC,
    JPA
  }

  private static PostgresServer server;

  private final Deque<Runnable> cleanup = new ArrayDeque<>();
  private final String schema = "s" + UUID.randomUUID().toString().substring(0, 8);
  private final HikariDataSource pool = new HikariDataSource();
  private final JdbcTemplate jdbc = new JdbcTemplate(pool);

  /** Each call of the listener runs one of these steps after its insert. */
  private final Queue<Runnable> steps = new ConcurrentLinkedQueue<>();

  private TestCluster cluster;
  private TcpProxy proxy;
  private JdbcTemplate admin;
  private AbstractPlatformTransactionManager manager;
  private ConfigurableApplicationContext context;

  @BeforeAll
  static void startServer(@TempDir Path directory) {
    server = PostgresServer.tryStart(directory).orElse(null);
    assumeTrue(server != null, "PostgreSQL is not installed");
  }

  @AfterAll
  static void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  @BeforeEach
  void createSchema(TestCluster started) {
    cluster = started;
    admin =
        new JdbcTemplate(new DriverManagerDataSource(server.url() + "&currentSchema=" + schema));
    admin.execute("CREATE SCHEMA %s CREATE TABLE invoice (item text)".formatted(schema));
    proxy = TcpProxy.start(server.port());
    pool.setJdbcUrl(server.urlThrough(proxy.port()) + "&currentSchema=" + schema);
    pool.setMaximumPoolSize(1);
    pool.setValidationTimeout(1000);
    cleanup.push(proxy::close);
    cleanup.push(pool::close);
  }

  @AfterEach
  void stop() {
    cleanup.forEach(Runnable::run);
  }

  final class Billing {
    @RaftLogListener(
        log = "test",
        subscription = "s",
        transactional = true,
        deadLetterLog = "dead",
        attempts = 1)
    void bill(String item) {
      jdbc.update("INSERT INTO invoice VALUES (?)", item);
      if (!steps.isEmpty()) {
        steps.remove().run();
      }
    }
  }

  /** Allows several attempts, because a last attempt is marked in a transaction of its own. */
  final class DefaultBilling {
    final List<Long> roundTripsSoFar = new CopyOnWriteArrayList<>();

    @RaftLogListener(log = "test", subscription = "s", transactional = true)
    void bill(String item) {
      jdbc.update("INSERT INTO invoice VALUES (?)", item);
      roundTripsSoFar.add(proxy.roundTrips());
    }
  }

  @ParameterizedTest
  @EnumSource
  void shouldAddTwoRoundTripsToTheInsertAndTheCommit(Api api) {
    DefaultBilling billing = new DefaultBilling();
    List<Long> counts = billing.roundTripsSoFar;
    start(api, billing);
    proxy.delayRequests(Duration.ofMillis(5)); // Keeps BEGIN together with the next statement.

    IntStream.range(0, 40).forEach(i -> append("item " + i));

    cluster.await(() -> counts.size() >= 40);
    // The median leaves out periodic checks and the pool's validation.
    assertThat(IntStream.range(1, 40).mapToObj(i -> counts.get(i) - counts.get(i - 1)).sorted())
        .element(19)
        .isEqualTo(4L);
  }

  @ParameterizedTest
  @EnumSource
  void shouldUseNoAttemptIfTheConnectionIsLostInTheCommit(Api api) {
    start(api);
    steps.add(() -> beforeCompletion(proxy::dropConnections));

    try (LogLines lines = new LogLines()) {
      assertBilledOnce("a");
      assertThat(lines.warnings()).anyMatch(line -> line.contains("afterCommit callbacks"));
    }
  }

  @ParameterizedTest
  @EnumSource
  void shouldUseNoAttemptIfAFailedRollbackHidesTheLostConnection(Api api) {
    start(api);
    steps.add(
        () ->
            TransactionSynchronizationManager.registerSynchronization(
                new TransactionSynchronization() {
                  @Override
                  public void beforeCommit(boolean readOnly) {
                    queryOnLostConnection();
                  }
                }));

    assertBilledOnce("a");
  }

  @Test
  void shouldExemptAConnectionThatClosedForAnUnknownReasonOncePerRecord() {
    start(Api.JDBC);
    Runnable hiddenLoss =
        () ->
            assertThatThrownBy(this::queryOnLostConnection).isInstanceOf(DataAccessException.class);
    steps.add(hiddenLoss);
    assertBilledOnce("a");

    steps.addAll(List.of(hiddenLoss, hiddenLoss));
    append("b");

    cluster.await(() -> status().deadLetters() == 1);
    assertThat(steps).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void shouldAbandonASilentBegin(Api api) {
    start(api);
    CompletableFuture<Void> begins = new CompletableFuture<>();
    CompletableFuture<Void> silenced = begins.thenRun(this::failOver);
    manager.addListener(
        new TransactionExecutionListener() {
          @Override
          public void beforeBegin(TransactionExecution transaction) {
            begins.complete(null);
          }
        });

    assertBilledOnce("a");
    assertThat(silenced).isCompleted();
  }

  @ParameterizedTest
  @EnumSource
  void shouldAbandonASilentCommit(Api api) {
    start(api);
    steps.add(() -> beforeCompletion(this::failOver));

    assertBilledOnce("a");
  }

  @ParameterizedTest
  @EnumSource
  void shouldAbandonASilentRollback(Api api) {
    start(api);
    steps.add(
        () -> {
          failOver();
          throw new RetryLaterException("the payment service is down", Duration.ZERO);
        });

    assertBilledOnce("a");
  }

  @ParameterizedTest
  @EnumSource
  void shouldRemoveTheNetworkTimeoutBeforeTheApplicationsCallbacks(Api api) {
    start(api);
    CompletableFuture<Integer> timeout = new CompletableFuture<>();
    steps.add(
        () ->
            TestDatabase.afterCommit(
                () -> timeout.complete(jdbc.execute(Connection::getNetworkTimeout))));

    append("a");

    assertThat(cluster.await(timeout)).isZero();
  }

  @Test
  void shouldUseReadCommittedIfAStricterPoolsTransactionsBeginWithAQuery() {
    pool.setTransactionIsolation("TRANSACTION_REPEATABLE_READ");
    start(Api.JDBC);
    manager.addListener(
        new TransactionExecutionListener() {
          @Override
          public void afterBegin(TransactionExecution transaction, Throwable failure) {
            jdbc.execute("SELECT 1");
          }
        });
    CompletableFuture<String> level = new CompletableFuture<>();
    steps.add(
        () -> level.complete(jdbc.queryForObject("SHOW transaction_isolation", String.class)));

    append("a");

    assertThat(cluster.await(level)).isEqualTo("read committed");
  }

  @Test
  void shouldLetAReadCommittedMethodJoinAValidatedTransaction() {
    start(Api.JDBC);
    manager.setValidateExistingTransaction(true);
    TransactionTemplate joining = new TransactionTemplate(manager);
    joining.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);
    steps.add(() -> joining.executeWithoutResult(status -> {}));

    assertBilledOnce("a");
  }

  @Test
  void shouldAbandonASearchOfTheOutboxTableThatGetsNoResponse() throws SQLException {
    start(Api.JDBC);
    try (Connection blocker = admin.getDataSource().getConnection();
        Statement statement = blocker.createStatement()) {
      blocker.setAutoCommit(false);
      statement.execute("LOCK raftlog_outbox");
      OutboxRelays relays = context.getBean(OutboxRelays.class);

      relays.enable();

      cluster.awaitAsserted(
          () -> assertThat(relays.problem()).contains("cannot search", "FROM raftlog_outbox"));
    }
  }

  private void start(Api api) {
    start(api, new Billing());
  }

  private void start(Api api, Object listener) {
    manager = api == Api.JDBC ? new JdbcTransactionManager(pool) : startJpa();
    context =
        Contexts.start(
            beans -> {
              beans.getBeanFactory().registerSingleton("node", cluster.leader());
              beans.getBeanFactory().registerSingleton("bean", listener);
              beans.getBeanFactory().registerSingleton("dataSource", pool);
              beans.getBeanFactory().registerSingleton("transactionManager", manager);
              beans.register(TestDatabase.Starter.class);
            },
            "jdbc.initialize-schema=always",
            "jdbc.idle-timeout=2s");
    cleanup.push(context::close);
  }

  private JpaTransactionManager startJpa() {
    var factory = new LocalContainerEntityManagerFactoryBean();
    factory.setDataSource(pool);
    factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
    factory.setManagedTypes(PersistenceManagedTypes.of(JpaListenerTest.Invoice.class.getName()));
    factory.afterPropertiesSet();
    cleanup.push(factory::destroy);
    return new JpaTransactionManager(factory.getObject());
  }

  /** Silences the open connections, while new connections work. */
  private void failOver() {
    proxy.silence();
    proxy.forwardTo(server.port());
  }

  private void queryOnLostConnection() {
    proxy.dropConnections();
    jdbc.execute("SELECT 1");
  }

  private static void beforeCompletion(Runnable action) {
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void beforeCompletion() {
            action.run();
          }
        });
  }

  private void append(String item) {
    cluster.await(context.getBean(RaftLogTemplate.class).append("test", item));
  }

  private void assertBilledOnce(String item) {
    append(item);
    cluster.await(() -> status().handled() + status().deadLetters() > 0);
    assertThat(admin.queryForList("SELECT item FROM invoice", String.class)).containsExactly(item);
    assertThat(steps).isEmpty();
  }

  private ListenerStatus status() {
    return context.getBean(RaftLogListeners.class).statuses().get(0);
  }
}
