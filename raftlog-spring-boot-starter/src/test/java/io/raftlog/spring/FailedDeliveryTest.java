package io.raftlog.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.ConsumerStatus;
import io.raftlog.ProblemKind;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.RetryLaterException;
import io.raftlog.admin.AdminServer;
import io.raftlog.cli.StatusRun;
import io.raftlog.jdbc.Database;
import io.raftlog.jdbc.SqlRetries;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.transaction.annotation.Transactional;

/**
 * Runs one table of failed deliveries against every way to consume a log. Each row checks what
 * happens to the records, and what the consumer, the listener and {@code raftlog status} report.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
@RaftLogCluster(
    nodes = 1,
    logs = {"test", "dead"},
    timeoutSeconds = 60)
class FailedDeliveryTest {
  private static final String GROUP = "billing";
  private static final String TOKEN = "0123456789abcdef0123456789abcdef";
  private static final String INSERT = "INSERT INTO invoice (item) VALUES (?)";
  private static final int ATTEMPTS = 2;
  private static final int EXIT_HEALTHY = 0;
  private static final int EXIT_PROBLEM = 5;

  /** The payload of the record for which the handler triggers the injected fault. */
  private static final String BAD = "bad";

  private static final List<Situation> TABLE =
      List.of(
          new Situation("a batch deadlocks", inBatches(sql("40001")), t -> t.deliversSingly()),
          new Situation("a batch times out", inBatches(sql("57014")), t -> t.deliversSingly()),
          new Situation("any other exception", throwing(IOException::new), t -> t.usesAttempts(0)),
          new Situation("a statement timeout", sql("57014"), t -> t.usesAttempts(0)),
          // A JVM pause can also cause an idle timeout, so a record's first idle timeout does not
          // count as an attempt.
          new Situation("an idle timeout", sql("25P03"), t -> t.usesAttempts(1)),
          new Situation("a transaction timeout", sql("25P04"), t -> t.usesAttempts(0)),
          new Situation("an exceeded limit", sql("53400"), t -> t.usesAttempts(0)),
          new Situation("the handler's timeout", items -> hang(), t -> t.timesOut()),
          new Situation("RetryLaterException", throwing(() -> later()), t -> t.waitsAndBlocks()),
          new Situation("a lost connection", sql("08006"), t -> t.waits()),
          new Situation("a deadlock", sql("40P01"), t -> t.waits()),
          new Situation("a lock timeout", sql("55P03"), t -> t.waits()),
          new Situation("a missing table", sql("42P01"), t -> t.waits()),
          new Situation("a missing column", sql("42703"), t -> t.waits()),
          new Situation("a missing privilege", sql("42501"), t -> t.waits()),
          new Situation("no connection on one instance", items -> {}, t -> t.movesTheSlice()),
          new Situation("an orderly close", throwing(IOException::new), t -> t.keepsTheBackoff()),
          new Situation("the owner vanishes", items -> {}, t -> t.examinesTheSlice()),
          new Situation("no failure, but a delay", items -> {}, t -> t.reportsTheDelay()));

  enum Api {
    CONSUME,
    DATABASE_CONSUME,
    TRANSACTIONAL_LISTENER,
    LISTENER_WITH_TRANSACTIONAL_ANNOTATION
  }

  interface Fault {
    void strike(List<String> items) throws Exception;
  }

  record Situation(String name, Fault fault, Consumer<FailedDeliveryTest> expectation) {
    @Override
    public String toString() {
      return name;
    }
  }

  /** One application instance. {@code listener} is null if it does not use Spring. */
  private record Instance(RaftLogClient client, Runnable stop, Supplier<ListenerStatus> listener) {}

  private final TestDatabase database = new TestDatabase();
  private final List<List<String>> faultyCalls = new CopyOnWriteArrayList<>();
  private final List<Instance> instances = new ArrayList<>();
  private volatile Fault fault;
  private TestCluster cluster;
  private AdminServer admin;
  private Api api;
  private Duration backoff = Duration.ofMillis(50);
  private Duration handlerTimeout;
  private Duration delay = Duration.ZERO;
  private long nextSequence;

  static Stream<Arguments> table() {
    return TABLE.stream().flatMap(row -> Stream.of(Api.values()).map(api -> arguments(row, api)));
  }

  @BeforeEach
  void startAdmin(TestCluster started) {
    cluster = started;
    admin = AdminServer.builder(cluster.leader()).address("127.0.0.1:0").token(TOKEN).start();
  }

  @AfterEach
  void close() {
    instances.forEach(instance -> instance.stop().run());
    admin.close();
    database.close();
  }

  @ParameterizedTest(name = "{0}, {1}")
  @MethodSource("table")
  void shouldHandleEachFailureAsTheDecisionTableSpecifies(Situation situation, Api consumerApi) {
    api = consumerApi;
    fault = situation.fault();
    situation.expectation().accept(this);
  }

  private void deliversSingly() {
    append("a", BAD, "b");
    Instance instance = start(database, "dead");

    awaitOutcome(List.of("a", "b", BAD), List.of());
    assertThat(faultyCalls).containsExactly(List.of("a", BAD, "b"), List.of(BAD));
    awaitHealthy(instance);
  }

  private void usesAttempts(int freeCalls) {
    blocksUntilSkipped(ProblemKind.RECORD);

    append("b", BAD, "c");
    Instance instance = start(database, "dead");

    awaitOutcome(List.of("a", "b", "c"), List.of(BAD));
    assertThat(singleCalls()).isEqualTo(ATTEMPTS + freeCalls);
    awaitHealthy(instance);
  }

  private void timesOut() {
    handlerTimeout = Duration.ofSeconds(2);
    usesAttempts(0);
  }

  private void waits() {
    waits(this::awaitPostponed);
  }

  private void waitsAndBlocks() {
    waits(instance -> awaitBlocked(instance, ProblemKind.ENVIRONMENT));
  }

  private void waits(Consumer<Instance> awaitReport) {
    stallsUntilSkipped(awaitReport);

    append("b", BAD, "c");
    Instance instance = start(database, "dead");
    cluster.await(() -> faultyCalls.size() > ATTEMPTS + 1);
    awaitReport.accept(instance);
    fault = items -> {};

    awaitOutcome(List.of("a", "b", BAD, "c"), List.of());
    awaitHealthy(instance);
  }

  /**
   * Checks that a consumer without a dead-letter log blocks on the bad record until an operator
   * skips it.
   */
  private void blocksUntilSkipped(ProblemKind kind) {
    stallsUntilSkipped(instance -> awaitBlocked(instance, kind));
  }

  private void stallsUntilSkipped(Consumer<Instance> awaitReport) {
    append(BAD, "a");
    Instance instance = start(database, "");
    awaitReport.accept(instance);

    cluster.await(cluster.log().skip(GROUP, 0));

    awaitOutcome(List.of("a"), List.of());
    stop(instance);
    faultyCalls.clear();
  }

  private void movesTheSlice() {
    TestDatabase unreachable = new TestDatabase(database);
    Instance first = start(unreachable, "dead");
    append("a");
    awaitOutcome(List.of("a"), List.of());
    Instance second = start(database, "dead");
    awaitStatus(
        second, ConsumerStatus.State.STANDBY, ProblemKind.NONE, ListenerStatus.State.STANDBY);

    unreachable.isDown = true;
    append("b");

    awaitOutcome(List.of("a", "b"), List.of());
    awaitStatus(
        first, ConsumerStatus.State.STANDBY, ProblemKind.INSTANCE, ListenerStatus.State.STANDBY);
    awaitCli(EXIT_HEALTHY, "WARNING", first);
  }

  private void keepsTheBackoff() {
    backoff = Duration.ofMinutes(10);
    append(BAD, "a");
    Instance first = start(database, "dead");
    awaitStatus(
        first, ConsumerStatus.State.ACTIVE, ProblemKind.RECORD, ListenerStatus.State.RETRYING);

    stop(first);
    Instance second = start(database, "dead");

    awaitStatus(
        second, ConsumerStatus.State.ACTIVE, ProblemKind.RECORD, ListenerStatus.State.RETRYING);
    awaitCli(EXIT_HEALTHY, "WAITING", second);
    cluster.await(cluster.log().skip(GROUP, 0));
    awaitOutcome(List.of("a"), List.of());
    assertThat(singleCalls()).isOne();
  }

  private void examinesTheSlice() {
    CountDownLatch vanished = new CountDownLatch(1);
    CountDownLatch observed = new CountDownLatch(1);
    CountDownLatch called = new CountDownLatch(1);
    fault =
        items -> {
          called.countDown();
          vanished.await();
          throw new IOException("the process has died");
        };
    append(BAD, "a");
    Instance first = start(database, "dead");
    cluster.await(() -> called.getCount() == 0);

    cluster.isolate(first.client());
    fault = items -> observed.await();
    Instance second = start(database, "dead");
    cluster.await(() -> !statusOf(second).slices().isEmpty());
    vanished.countDown();

    awaitStatus(
        second, ConsumerStatus.State.ACTIVE, ProblemKind.EXAMINING, ListenerStatus.State.ACTIVE);
    awaitCli(EXIT_HEALTHY, "WARNING", second);
    observed.countDown();
    awaitOutcome(List.of("a", BAD), List.of());
    assertThat(faultyCalls).last().isEqualTo(List.of(BAD));
    cluster.heal();
  }

  private void reportsTheDelay() {
    delay = Duration.ofHours(1);
    append("a");
    Instance instance = start(database, "dead");

    awaitStatus(
        instance, ConsumerStatus.State.ACTIVE, ProblemKind.DELAYED, ListenerStatus.State.ACTIVE);
    awaitCli(EXIT_HEALTHY, "WAITING", instance);
    awaitOutcome(List.of(), List.of());
  }

  private static Fault throwing(Supplier<Exception> failure) {
    return items -> {
      throw failure.get();
    };
  }

  private static Fault sql(String state) {
    return throwing(() -> new SQLException("a test failure", state));
  }

  private static Fault inBatches(Fault fault) {
    return items -> {
      if (items.size() > 1) {
        fault.strike(items);
      }
    };
  }

  private static RetryLaterException later() {
    return new RetryLaterException("the payment service is down", Duration.ofMillis(100));
  }

  private static void hang() throws InterruptedException {
    new CountDownLatch(1).await();
  }

  private void strike(List<String> items) throws Exception {
    if (items.contains(BAD)) {
      faultyCalls.add(List.copyOf(items));
      fault.strike(items);
    }
  }

  private int singleCalls() {
    return Collections.frequency(faultyCalls, List.of(BAD));
  }

  private void append(String... items) {
    for (String item : items) {
      cluster.await(cluster.log().append("shop", nextSequence++, item.getBytes(UTF_8)));
    }
  }

  private Instance start(TestDatabase source, String deadLetterLog) {
    RaftLogClient client = cluster.addClient();
    Instance instance =
        switch (api) {
          case CONSUME, DATABASE_CONSUME -> {
            ConsumerFeed feed = consume(client.log("test"), source, options(deadLetterLog));
            Runnable stop =
                () -> {
                  feed.close();
                  cluster.await(feed.stopped());
                };
            yield new Instance(client, stop, null);
          }
          case TRANSACTIONAL_LISTENER ->
              listen(client, source, new ExactlyOnce(source), deadLetterLog);
          case LISTENER_WITH_TRANSACTIONAL_ANNOTATION ->
              listen(client, source, new Annotated(source), deadLetterLog);
        };
    instances.add(instance);
    return instance;
  }

  private void stop(Instance instance) {
    instances.remove(instance);
    instance.stop().run();
  }

  private ConsumeOptions options(String deadLetterLog) {
    ConsumeOptions options =
        ConsumeOptions.DEFAULT
            .withAttempts(ATTEMPTS)
            .withBackoff(backoff, backoff)
            .withDelay(delay);
    options = handlerTimeout == null ? options : options.withHandlerTimeout(handlerTimeout);
    return deadLetterLog.isEmpty() ? options : options.withDeadLetters(deadLetterLog);
  }

  private ConsumerFeed consume(RaftLog log, TestDatabase source, ConsumeOptions options) {
    if (api == Api.CONSUME) {
      return log.consumeBatches(
          GROUP,
          options,
          SqlRetries.around(
              records -> {
                try (Connection connection = source.getConnection()) {
                  handle(connection, Application.texts(records));
                }
              }));
    }
    Database transactional = Database.of(source);
    try {
      transactional.createTables();
    } catch (SQLException e) {
      throw new AssertionError(e);
    }
    return transactional.consumeBatches(
        log,
        GROUP,
        options,
        (connection, records) -> handle(connection, Application.texts(records)));
  }

  private void handle(Connection connection, List<String> items) throws Exception {
    strike(items);
    try (PreparedStatement insert = connection.prepareStatement(INSERT)) {
      for (String item : items) {
        insert.setString(1, item);
        insert.executeUpdate();
      }
    }
  }

  private Instance listen(
      RaftLogClient client, TestDatabase source, Object bean, String deadLetterLog) {
    var context =
        source.start(
            client,
            bean,
            "DEAD_LETTER_LOG=" + deadLetterLog,
            "HANDLER_TIMEOUT=" + Objects.toString(handlerTimeout, ""),
            "DELAY=" + delay,
            "listener.attempts=" + ATTEMPTS,
            "listener.backoff=" + backoff,
            "listener.max-backoff=" + backoff);
    RaftLogListeners listeners = context.getBean(RaftLogListeners.class);
    return new Instance(client, context::close, () -> listeners.statuses().get(0));
  }

  /**
   * Handles a batch, and translates injected SQL failures to the exceptions that a JdbcTemplate
   * would throw.
   */
  private void handleInSpring(TestDatabase source, List<String> items) throws Exception {
    try {
      strike(items);
    } catch (SQLException e) {
      throw Objects.requireNonNullElseGet(
          new SQLExceptionSubclassTranslator().translate("a test", INSERT, e),
          () -> new UncategorizedSQLException("a test", INSERT, e));
    }
    items.forEach(source::insert);
  }

  class ExactlyOnce {
    private final TestDatabase source;

    ExactlyOnce(TestDatabase source) {
      this.source = source;
    }

    @RaftLogListener(
        log = "test",
        subscription = GROUP,
        batch = true,
        transactional = true,
        deadLetterLog = "${DEAD_LETTER_LOG}",
        delay = "${DELAY}",
        handlerTimeout = "${HANDLER_TIMEOUT}")
    public void bill(List<String> items) throws Exception {
      handleInSpring(source, items);
    }
  }

  class Annotated {
    private final TestDatabase source;

    Annotated(TestDatabase source) {
      this.source = source;
    }

    @Transactional
    @RaftLogListener(
        log = "test",
        subscription = GROUP,
        batch = true,
        deadLetterLog = "${DEAD_LETTER_LOG}",
        delay = "${DELAY}",
        handlerTimeout = "${HANDLER_TIMEOUT}")
    public void bill(List<String> items) throws Exception {
      handleInSpring(source, items);
    }
  }

  private void awaitOutcome(List<String> applied, List<String> deadLetters) {
    cluster.awaitAsserted(
        () -> {
          assertThat(Application.texts(cluster.records("dead"))).isEqualTo(deadLetters);
          assertThat(database.items()).isEqualTo(applied);
        });
  }

  private void awaitHealthy(Instance instance) {
    awaitStatus(
        instance, ConsumerStatus.State.ACTIVE, ProblemKind.NONE, ListenerStatus.State.ACTIVE);
    cluster.awaitAsserted(
        () -> {
          StatusRun run = status();
          assertThat(run.exitCode()).as(run.output()).isEqualTo(EXIT_HEALTHY);
          assertThat(run.output())
              .doesNotContainPattern("group " + GROUP + " of log \\S+ (on|is blocked|stopped)");
        });
  }

  private void awaitBlocked(Instance instance, ProblemKind kind) {
    awaitStatus(instance, ConsumerStatus.State.BLOCKED, kind, ListenerStatus.State.RETRYING);
    awaitCli(EXIT_PROBLEM, "PROBLEM", instance);
  }

  /** Waits until the status and the command line show a requested wait, blocking or not yet. */
  private void awaitPostponed(Instance instance) {
    cluster.awaitAsserted(
        () -> {
          ConsumerStatus status = statusOf(instance);
          assertThat(status.problemKind()).as("%s", status).isEqualTo(ProblemKind.ENVIRONMENT);
          assertThat(status().output()).contains(status.problem());
          if (instance.listener() != null) {
            ListenerStatus listener = instance.listener().get();
            assertThat(listener.state()).isEqualTo(ListenerStatus.State.RETRYING);
            assertThat(listener.problem()).startsWith(status.problem());
          }
        });
  }

  private void awaitStatus(
      Instance instance,
      ConsumerStatus.State state,
      ProblemKind kind,
      ListenerStatus.State listenerState) {
    cluster.awaitAsserted(
        () -> {
          ConsumerStatus status = statusOf(instance);
          assertThat(List.of(status.state(), status.problemKind()))
              .as("%s", status)
              .containsExactly(state, kind);
          if (instance.listener() != null) {
            ListenerStatus listener = instance.listener().get();
            assertThat(listener.state()).as("%s", listener).isEqualTo(listenerState);
            assertThat(listener.problem()).startsWith(status.problem());
          }
        });
  }

  /** Waits until the command line shows the instance's problem in a line with the given label. */
  private void awaitCli(int exitCode, String label, Instance instance) {
    cluster.awaitAsserted(
        () -> {
          String problem = statusOf(instance).problem();
          StatusRun run = status();
          assertThat(problem).isNotEmpty();
          assertThat(run.exitCode()).as(run.output()).isEqualTo(exitCode);
          assertThat(run.output().lines())
              .anySatisfy(line -> assertThat(line).startsWith(label).contains(GROUP, problem));
        });
  }

  /** Returns the instance's status as the member knows it. */
  private ConsumerStatus statusOf(Instance instance) {
    Supplier<Stream<ConsumerStatus>> own =
        () ->
            cluster.log().consumers().stream()
                .filter(each -> each.node().equals(instance.client().id()));
    cluster.await(() -> own.get().findAny().isPresent());
    return own.get().findAny().orElseThrow();
  }

  private StatusRun status() {
    return StatusRun.against("127.0.0.1:" + admin.address().getPort(), TOKEN);
  }
}
