package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.Batch;
import io.raftlog.StartAt;
import io.raftlog.jdbc.Database;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.Assert;

@RaftLogCluster(
    nodes = 1,
    logs = {"test", "dead", "billed"})
class TransactionalListenerTest {
  private final Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();
  final TestDatabase database = new TestDatabase();
  TestCluster cluster;

  @BeforeEach
  void useCluster(TestCluster started) {
    cluster = started;
  }

  @AfterEach
  void closeDatabase() {
    database.close();
  }

  void awaitRecords(String log, String... texts) {
    cluster.awaitAsserted(
        () -> assertThat(Application.texts(cluster.records(log))).containsExactly(texts));
  }

  void store(String item) {
    database.insert(item);
  }

  private void append(ApplicationContext context, Object... values) {
    cluster.await(context.getBean(RaftLogTemplate.class).appendAll("test", List.of(values)));
  }

  private static ListenerStatus status(ApplicationContext context) {
    return context.getBean(RaftLogListeners.class).statuses().get(0);
  }

  class Billing {
    @Autowired RaftLogOutbox outbox;

    @Transactional
    @RaftLogListener(
        log = "test",
        subscription = "s",
        transactional = true,
        deadLetterLog = "dead",
        attempts = 1)
    public void bill(String item) {
      outbox.add("billed", item);
      store(item);
      if (!failures.isEmpty()) {
        throw failures.remove();
      }
      TransactionSynchronizationManager.registerSynchronization(
          new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
              if (item.equals("commit")) {
                store("fails during the commit");
              }
            }

            @Override
            public void afterCommit() {
              Assert.state(!item.equals("after"), "fails after the commit");
            }
          });
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldCommitChangesWithOutboxRowsAndDeadLetterOnlyFailedRecords(boolean onClient) {
    try (var context =
        database.start(onClient ? cluster.addClient() : cluster.leader(), new Billing())) {
      append(context, "a", "much too long", "commit", "after", "z");

      awaitRecords("billed", "a", "after", "z");
      awaitRecords("dead", "much too long", "commit");
      assertThat(database.items()).containsExactly("a", "after", "z");
      cluster.await(() -> status(context).handled() == 3);
      assertThat(status(context).failures()).isEqualTo(2);
    }
  }

  @Test
  @Tag("slow")
  void shouldWaitOutOutagesWithoutDeadLetters() {
    failures.add(new CannotGetJdbcConnectionException("down"));
    failures.add(new IllegalStateException(new CannotAcquireLockException("busy")));
    try (var context = database.start(cluster.leader(), new Billing())) {
      database.isDown = true;
      append(context, "a");
      cluster.await(() -> status(context).problem().contains("database"));
      database.isDown = false;

      awaitRecords("billed", "a");
      assertThat(database.items()).containsExactly("a");
      assertThat(cluster.records("dead")).isEmpty();
    }
  }

  record Placed(String item) {}

  record Returned(String item) {}

  @RaftLogListener(
      log = "test",
      subscription = "s",
      transactional = true,
      batch = true,
      concurrency = "2",
      handlerTimeout = "1m",
      deadLetterLog = "dead",
      attempts = 1)
  class ByType {
    @RaftLogHandler
    void placed(List<Placed> orders) {
      orders.forEach(order -> store("+" + order.item()));
    }

    @RaftLogHandler
    void returned(List<Returned> orders) {
      orders.forEach(order -> store("-" + order.item()));
    }
  }

  @Test
  void shouldRollBackAllMethodsOfAFailedBatch() {
    try (var context = database.start(cluster.leader(), new ByType(), "listener.backoff=1ms")) {
      append(
          context,
          new Placed("a"),
          new Placed("b"),
          new Returned("much too long"),
          new Returned("a"),
          new Placed("c"));

      cluster.await(() -> status(context).handled() == 4 && status(context).deadLetters() == 1);
      assertThat(database.items()).containsExactly("+a", "+b", "+c", "-a");
    }
  }

  class Batches {
    @RaftLogListener(log = "test", subscription = "s", transactional = true, batch = true)
    void bill(List<String> items, Batch batch) {
      assertThat(batch).hasSameSizeAs(items);
      items.forEach(item -> store(item));
    }
  }

  @Test
  void shouldSkipRedeliveredRecords() {
    try (var context = database.start(cluster.leader(), new Batches())) {
      append(context, "a", "b");
      cluster.await(() -> status(context).handled() == 2);
      context.getBean(RaftLogListeners.class).stop();
      append(context, "c");
      cluster.await(cluster.log().seek("s", StartAt.earliest()));
      context.getBean(RaftLogListeners.class).start();

      cluster.await(() -> status(context).handled() == 3);
      assertThat(database.items()).containsExactly("a", "b", "c");
    }
  }

  @Test
  void shouldStayActiveAndWarnIfTheGroupIsNewToTheDatabase() {
    cluster.await(cluster.log().append("p", 0, new byte[1]));
    try (var plain = cluster.await(cluster.log().subscription("s"))) {
      cluster.await(plain.commit(1));
    }
    try (var context = database.start(cluster.leader(), new Batches())) {
      append(context, "a");

      cluster.await(() -> status(context).problem().contains("starts at offset 1"));
      assertThat(status(context).state()).isEqualTo(ListenerStatus.State.ACTIVE);
    }
  }

  @Test
  void shouldBlockAnIdleListenerWhoseDatabaseHasLostCommits() {
    try (var context = database.start(cluster.leader(), new Batches())) {
      append(context, "a", "b");
      cluster.await(() -> status(context).handled() == 2);
    }
    database.jdbc.update("DELETE FROM raftlog_position");

    try (var context = database.start(cluster.leader(), new Batches())) {
      cluster.await(() -> status(context).problem().contains("seek"));
      assertThat(status(context).state()).isEqualTo(ListenerStatus.State.RETRYING);
    }
  }

  static class Escaping {
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    @RaftLogListener(log = "test", subscription = "s", transactional = true)
    public void bill(String item) {}
  }

  static class Staged {
    @RaftLogListener(log = "test", subscription = "s", transactional = true)
    CompletableFuture<Void> bill(String item) {
      return new CompletableFuture<>();
    }
  }

  @Test
  void shouldRejectListenersThatWouldRunOutsideTheTransaction() {
    assertThatThrownBy(() -> database.start(cluster.leader(), new Escaping()))
        .hasMessageContaining("REQUIRES_NEW");
    assertThatThrownBy(() -> database.start(cluster.leader(), new Staged()))
        .hasMessageContaining("must be void");
    assertThatThrownBy(() -> Contexts.on(cluster.leader(), new Batches()))
        .hasMessageContaining("DataSource");
  }

  @Test
  void shouldNotStartWithoutTheLedgersMigration() throws SQLException {
    Database.of(database).createTables();
    database.jdbc.execute("DROP TABLE raftlog_failure, raftlog_gap");

    assertThatThrownBy(
            () -> database.start(cluster.leader(), new Batches(), "jdbc.initialize-schema=never"))
        .hasMessageContaining("schema-h2-2.sql");
  }

  class Impatient {
    @Transactional(timeoutString = "${TIMEOUT}")
    @RaftLogListener(
        log = "test",
        subscription = "s",
        transactional = true,
        deadLetterLog = "dead",
        attempts = 1)
    public void bill(String item) {
      if (item.equals("huge")) {
        database.jdbc.execute("SELECT SUM(x * RAND()) FROM SYSTEM_RANGE(1, 100000000000)");
      }
      store(item);
    }
  }

  @Test
  @Tag("slow")
  void shouldApplyTheTimeoutOfTheTransactionalAnnotation() {
    try (var context = database.start(cluster.leader(), new Impatient(), "TIMEOUT=3")) {
      append(context, "huge", "a");

      awaitRecords("dead", "huge");
      cluster.awaitAsserted(() -> assertThat(database.items()).containsExactly("a"));
    }
  }

  @Test
  @Tag("slow")
  void shouldNotCountTheWaitForTheSlicesLockTowardsTheTimeout() throws SQLException {
    database.jdbc.execute("SET DEFAULT_LOCK_TIMEOUT 60000");
    database.jdbc.execute("SET LOCK_TIMEOUT 60000");
    try (var context = database.start(cluster.leader(), new Impatient(), "TIMEOUT=2");
        Connection previousOwner = database.getConnection()) {
      append(context, "a");
      cluster.await(() -> status(context).handled() == 1);
      previousOwner.setAutoCommit(false);
      previousOwner.createStatement().execute("SELECT * FROM raftlog_position FOR UPDATE");

      append(context, "b");
      long releaseNanos = System.nanoTime() + Duration.ofSeconds(3).toNanos();
      cluster.await(() -> System.nanoTime() - releaseNanos > 0);
      previousOwner.rollback();

      cluster.awaitAsserted(() -> assertThat(database.items()).containsExactly("a", "b"));
      assertThat(status(context).failures()).isZero();
    }
  }

  class NotExactlyOnce {
    @Transactional
    @RaftLogListener(log = "test", subscription = "s", deadLetterLog = "dead", attempts = 1)
    public void bill(String item) {
      if (!failures.isEmpty()) {
        throw failures.remove();
      }
      store(item);
    }
  }

  @Test
  @Tag("slow")
  void shouldWaitOutFailuresWithoutAnSqlStateInAListenerThatIsOnlyAnnotated() {
    TransactionSystemException failedRollback = new TransactionSystemException("closed");
    failedRollback.initApplicationException(new IllegalStateException("the query has failed"));
    failures.add(failedRollback);
    failures.add(
        new CannotGetJdbcConnectionException("wrong password", new SQLException("", "28P01")));
    failures.add(new CannotAcquireLockException("busy"));
    failures.add(new DataAccessResourceFailureException("down"));
    try (var context = database.start(cluster.leader(), new NotExactlyOnce())) {
      append(context, "a", "much too long");

      awaitRecords("dead", "much too long");
      assertThat(database.items()).containsExactly("a");
    }
  }
}
