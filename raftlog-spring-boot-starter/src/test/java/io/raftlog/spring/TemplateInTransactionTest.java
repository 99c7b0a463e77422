package io.raftlog.spring;

import static io.raftlog.spring.Application.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import io.raftlog.Decider;
import io.raftlog.Message;
import io.raftlog.RaftLogClient;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

@Tag("slow")
@RaftLogCluster(
    nodes = 1,
    logs = {"test", "dead", "billed"},
    indexKeys = "billed")
// These tests ignore futures as an application does.
@SuppressWarnings("FutureReturnValueIgnored")
class TemplateInTransactionTest {
  private final TestDatabase database = new TestDatabase();
  private TestCluster cluster;
  private ConfigurableApplicationContext context;
  private RaftLogTemplate template;
  private volatile Consumer<String> listener;

  @BeforeEach
  void useCluster(TestCluster started) {
    cluster = started;
  }

  @AfterEach
  void close() {
    context.close();
    database.close();
  }

  /** Starts an application that has a transaction manager, but no outbox. */
  private void startWithoutOutbox() {
    context =
        Contexts.start(
            beans -> {
              beans.getBeanFactory().registerSingleton("node", cluster.leader());
              beans.registerBean(PlatformTransactionManager.class, () -> database.manager);
            });
    template = context.getBean(RaftLogTemplate.class);
  }

  private void startListener(Object bean, Consumer<String> work, Object... orders) {
    listener = work;
    context = database.start(cluster.leader(), bean);
    template = context.getBean(RaftLogTemplate.class);
    cluster.await(template.appendAll("test", List.of(orders)));
  }

  private void bill(String item) {
    cluster.await(template.append("billed", item));
  }

  private void run(int propagation, Runnable work) {
    TransactionTemplate transaction = new TransactionTemplate(database.manager);
    transaction.setPropagationBehavior(propagation);
    transaction.executeWithoutResult(status -> work.run());
  }

  private static void afterCompletion(Runnable action) {
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void afterCompletion(int status) {
            action.run();
          }
        });
  }

  private static void beforeCommit(Runnable action) {
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void beforeCommit(boolean readOnly) {
            action.run();
          }
        });
  }

  @Test
  void shouldRefuseEveryAppendInAWritableTransaction() {
    startWithoutOutbox();

    for (AppendKind kind : AppendKind.values()) {
      assertThatIllegalStateException()
          .isThrownBy(() -> database.commit(() -> kind.append(template, "billed", "a")))
          .withMessageContainingAll("RaftLogOutbox", "AFTER_COMMIT", "NOT_SUPPORTED");
    }
    assertThatIllegalStateException()
        .isThrownBy(() -> database.commit(() -> beforeCommit(() -> bill("a"))));

    template.close();
    assertThat(cluster.records("billed")).isEmpty();
  }

  @Test
  void shouldRefuseOnlyADecisionThatHasEvents() {
    startWithoutOutbox();
    Decider<Integer> decider = template.decider("billed", String.class, () -> 0, (n, e) -> n + 1);
    List<Throwable> failures = new ArrayList<>();

    for (List<Message> events : List.of(List.<Message>of(), List.of(Message.ofText("paid")))) {
      database.commit(
          () -> failures.add(catchThrowable(() -> decider.decide("id", "k", "pay", n -> events))));
    }

    assertThat(failures.get(0)).isNull();
    assertThat(failures.get(1)).hasMessageContaining("RaftLogOutbox");
    assertThat(cluster.records("billed")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldAppendWhereNoRollbackCanContradictTheRecord(boolean isManagerABean) {
    startWithoutOutbox();
    if (!isManagerABean) {
      database.manager = new JdbcTransactionManager(database);
    }
    TransactionTemplate readOnly = new TransactionTemplate(database.manager);
    readOnly.setReadOnly(true);

    readOnly.executeWithoutResult(status -> bill("viewed"));
    database.commit(
        () -> {
          run(PROPAGATION_NOT_SUPPORTED, () -> bill("suspended"));
          TestDatabase.afterCommit(() -> bill("committed"));
          afterCompletion(() -> run(PROPAGATION_REQUIRED, () -> bill("joined")));
        });
    new TransactionTemplate(database.manager)
        .executeWithoutResult(
            status -> {
              afterCompletion(() -> bill("rolled back"));
              status.setRollbackOnly();
            });

    assertThat(texts(cluster.records("billed")))
        .containsExactly("viewed", "suspended", "committed", "joined", "rolled back");
  }

  @Test
  void shouldRefuseAnAppendInATransactionThatACallbackBegins() {
    startWithoutOutbox();
    List<Throwable> failures = new ArrayList<>();
    Runnable begin =
        () ->
            run(
                PROPAGATION_REQUIRES_NEW,
                () -> {
                  failures.add(catchThrowable(() -> bill("refused")));
                  TestDatabase.afterCommit(() -> bill("committed"));
                });

    database.commit(
        () -> {
          TestDatabase.afterCommit(begin);
          afterCompletion(begin);
        });

    assertThat(failures).hasSize(2).hasOnlyElementsOfType(IllegalStateException.class);
    assertThat(texts(cluster.records("billed"))).containsExactly("committed", "committed");
  }

  class ExactlyOnce {
    @RaftLogListener(
        log = "test",
        subscription = "s",
        transactional = true,
        deadLetterLog = "dead",
        attempts = 1)
    public void take(String item) {
      listener.accept(item);
    }
  }

  @Transactional
  class Annotated {
    @RaftLogListener(log = "test", subscription = "s", deadLetterLog = "dead", attempts = 1)
    public void take(String item) {
      listener.accept(item);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldAppendInAListenersOwnTransactionAndBlockInAnother(boolean isExactlyOnce) {
    startListener(
        isExactlyOnce ? new ExactlyOnce() : new Annotated(),
        item ->
            run(
                item.equals("joins") ? PROPAGATION_REQUIRED : PROPAGATION_REQUIRES_NEW,
                () -> template.append("billed", item)),
        "joins",
        "begins");

    RaftLogListeners listeners = context.getBean(RaftLogListeners.class);
    cluster.await(() -> listeners.statuses().get(0).problem().contains("cannot append"));
    assertThat(texts(cluster.records("billed"))).containsExactly("joins");
    assertThat(cluster.records("dead")).isEmpty();
  }

  @Test
  void shouldRollBackOnlyIfAnAppendBeforeTheCommitFails() {
    startListener(
        new ExactlyOnce(),
        item -> {
          database.insert(item);
          Runnable append = () -> template.append("billed", new byte[2 << 20]);
          switch (item) {
            case "before" -> beforeCommit(append);
            case "after" -> TestDatabase.afterCommit(append);
            default -> beforeCommit(() -> template.append("billed", item));
          }
        },
        "before",
        "after",
        "z");

    cluster.awaitAsserted(() -> assertThat(database.items()).containsExactly("after", "z"));
    assertThat(texts(cluster.records("billed"))).containsExactly("z");
    assertThat(texts(cluster.records("dead"))).containsExactly("before");
  }

  class Plain {
    @RaftLogListener(log = "test", subscription = "s", deadLetterLog = "dead", attempts = 1)
    public void take(String item) {
      listener.accept(item);
    }
  }

  /** Appends through the log, which no guard rejects. The append fails only for the item "bad". */
  private CompletableFuture<Long> request(String item) {
    String id = item.equals("bad") ? "used" : item;
    return cluster.leader().events("billed").appendRequest(id, Message.ofText(item));
  }

  private void assertOnlyTheGoodItemCommits(Object bean, Consumer<String> work) {
    cluster.await(request("used"));

    startListener(bean, work, "bad", "good");

    cluster.awaitAsserted(() -> assertThat(database.items()).contains("good"));
    assertThat(database.items()).containsExactly("good");
    assertThat(texts(cluster.records("dead"))).containsExactly("bad");
  }

  @Test
  void shouldRollBackADeclaredTransactionIfItsAppendFails() {
    assertOnlyTheGoodItemCommits(
        new Annotated(),
        item -> {
          database.insert(item);
          beforeCommit(() -> request(item));
        });
  }

  @Test
  void shouldRollBackATransactionThatBeginsAfterAFailingAppend() {
    assertOnlyTheGoodItemCommits(
        new Plain(),
        item -> {
          request(item);
          database.commit(() -> database.insert(item));
        });
  }

  @Test
  void shouldRollBackANewTransactionInsideATransactionalListener() {
    assertOnlyTheGoodItemCommits(
        new ExactlyOnce(),
        item -> {
          request(item);
          run(PROPAGATION_REQUIRES_NEW, () -> database.insert(item));
        });
  }

  @Test
  void shouldCommitAfterARecovery() {
    cluster.await(request("used"));

    startListener(
        new Annotated(),
        item -> {
          database.insert(item);
          request(item).exceptionally(reused -> -1L);
        },
        "bad");

    cluster.awaitAsserted(() -> assertThat(database.items()).containsExactly("bad"));
    assertThat(cluster.records("dead")).isEmpty();
  }

  @Transactional
  class Parallel {
    @RaftLogListener(
        log = "test",
        subscription = "s",
        concurrency = "2",
        deadLetterLog = "dead",
        attempts = 1)
    public void take(String item) {
      listener.accept(item);
    }
  }

  @Test
  void shouldFreeASmallPoolWithoutAnAttemptWhileTheTargetIsDown() {
    try (TestCluster target = TestCluster.builder().nodes(1).log("far").indexKeys("far").start()) {
      RaftLogClient client = target.addClient();
      AtomicInteger calls = new AtomicInteger();
      database.limitConnections(1);
      target.isolate(client);

      startListener(
          new Parallel(),
          item -> {
            calls.incrementAndGet();
            database.insert(item);
            client.events("far").appendRequest(item, Message.ofText(item));
          },
          "a",
          "b");

      // The second slice gets the only connection when the first slice has rolled back.
      cluster.await(() -> calls.get() == 2);
      target.heal();
      cluster.awaitAsserted(() -> assertThat(database.items()).containsExactly("a", "b"));
      assertThat(texts(target.records("far"))).containsExactlyInAnyOrder("a", "b");
      assertThat(cluster.records("dead")).isEmpty();
    }
  }
}
