package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogs;
import io.raftlog.Retention;
import io.raftlog.spring.actuate.RaftLogActuatorAutoConfiguration;
import io.raftlog.spring.internal.elections.ScheduledElection;
import io.raftlog.spring.internal.node.ServedClients;
import io.raftlog.table.Election;
import io.raftlog.table.Table;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.aop.framework.Advised;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Lazy;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

@Timeout(40)
@SuppressWarnings("deprecation")
class LeaderOnlyTest {
  private static final String TOKEN = "0123456789abcdef0123456789abcdef";
  private static final String[] IN_MEMORY = {"in-memory=true", "logs=orders", "table.log=shared"};

  private final AtomicInteger calls = new AtomicInteger();
  private final Semaphore mayReturn = new Semaphore(0);

  @EnableScheduling
  static class Scheduling {}

  @Lazy
  static class Daily {
    private final LeaderOnlyTest test;

    Daily(LeaderOnlyTest test) {
      this.test = test;
    }

    @RaftLogLeaderOnly
    @Scheduled(fixedRate = 1, timeUnit = TimeUnit.DAYS)
    void run() throws InterruptedException {
      test.calls.incrementAndGet();
      test.mayReturn.acquire();
    }
  }

  static class Manual {
    private int count;

    @RaftLogLeaderOnly
    @Scheduled(cron = "${job.cron:0 0 0 30 2 *}") // by default on February 30, so never
    void run() {
      count++;
    }

    int count() {
      return count;
    }
  }

  @EnableAsync
  @EnableTransactionManagement
  static class Layered {
    @Async
    @Transactional
    @RaftLogLeaderOnly
    @Scheduled(cron = "-")
    public void run() {}
  }

  static class FinalMethod {
    @RaftLogLeaderOnly
    @Scheduled(cron = "-")
    final void run() {}
  }

  static final class FinalClass extends Manual {}

  static class Unscheduled {
    @RaftLogLeaderOnly
    void run() {}
  }

  static class WithResult {
    @RaftLogLeaderOnly
    @Scheduled(cron = "-")
    int run() {
      return 1;
    }
  }

  private AnnotationConfigApplicationContext start(Class<?> bean, String... settings) {
    return Contexts.start(
        context -> {
          context.getBeanFactory().registerSingleton("test", this);
          context.registerBean(SimpleMeterRegistry.class);
          context.register(
              bean,
              Scheduling.class,
              RaftLogAutoConfiguration.class,
              RaftLogTableAutoConfiguration.class,
              RaftLogActuatorAutoConfiguration.class);
        },
        settings);
  }

  private AnnotationConfigApplicationContext member() {
    return start(
        Object.class,
        "in-memory=true",
        "table.log=shared",
        "serve.address=127.0.0.1:0",
        "serve.token=" + TOKEN);
  }

  private AnnotationConfigApplicationContext client(
      AnnotationConfigApplicationContext member, String id, String application) {
    return start(
        Manual.class,
        "servers=" + member.getBean(ServedClients.class).address(),
        "cluster=in-memory",
        "client.token=" + TOKEN,
        "client.id=" + id,
        "RAFTLOG_TABLE_LOG=shared",
        "table.lease=4s",
        "SPRING_APPLICATION_NAME=" + application);
  }

  /**
   * Returns raftlog's health details. The test class path has the health APIs of both Spring Boot 3
   * and 4, so the indicator may implement either.
   */
  private static Map<String, Object> healthDetails(AnnotationConfigApplicationContext context) {
    Object indicator = context.getBean("raftlogHealthIndicator");
    return indicator instanceof org.springframework.boot.health.contributor.HealthIndicator boot4
        ? boot4.health().getDetails()
        : ((HealthIndicator) indicator).health().getDetails();
  }

  private static Election electionOf(AnnotationConfigApplicationContext context) {
    return context.getBean(Table.class).elections().get(0);
  }

  /** Waits for a condition; the class's timeout interrupts the wait. */
  private static void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      Thread.sleep(10);
    }
  }

  @Test
  void shouldRunOnOneClientAndHandOverWhenItCloses() throws Exception {
    try (var member = member();
        var first = client(member, "first", "shop")) {
      await(electionOf(first)::isLeader);
      try (var second = client(member, "second", "shop")) {
        first.getBean(Manual.class).run();
        second.getBean(Manual.class).run();
        assertThat(first.getBean(Manual.class).count()).isOne();
        assertThat(second.getBean(Manual.class).count()).isZero();
        assertThat(member.getBean(Table.class).elections()).isEmpty();

        first.stop();
        await(electionOf(second)::isLeader);
        second.getBean(Manual.class).run();
        assertThat(second.getBean(Manual.class).count()).isOne();
      }
      assertThatThrownBy(() -> client(member, "third", ""))
          .hasStackTraceContaining("needs spring.application.name");
    }
  }

  @Test
  void shouldNotBeACandidateWhileItsMethodsAreDisabledAndUncalled() {
    try (var context = start(Manual.class, "in-memory=true", "table.log=shared", "JOB_CRON=-")) {
      assertThat(context.getBean(Table.class).elections()).isEmpty();

      context.getBean(Manual.class).run();

      assertThat(context.getBean(Manual.class).count()).isOne();
    }
  }

  @Test
  @Tag("slow")
  void shouldRunTheFirstFiringAfterARestartThatFindsItsOwnOldLease() throws Exception {
    try (var member = member()) {
      try (var crashed = client(member, "first", "shop")) {
        await(electionOf(crashed)::isLeader);
        crashed.getBean(RaftLogClient.class).close(); // leaves the lease in the table
      }
      try (var restarted = client(member, "first", "shop")) {
        restarted.getBean(Manual.class).run();

        assertThat(restarted.getBean(Manual.class).count()).isOne();
      }
    }
  }

  @Test
  void shouldRunTheFirstFiringOfALazyBeanAndLeadUntilItReturns() throws Exception {
    try (var context = start(Daily.class, IN_MEMORY)) {
      await(() -> calls.get() == 1);
      Election election = electionOf(context);
      ScheduledElection lifecycle = context.getBean(ScheduledElection.class);
      Daily bean = context.getBean(Daily.class);

      CompletableFuture<Void> closed = CompletableFuture.runAsync(context::close);
      await(() -> !lifecycle.isRunning());
      bean.run();
      assertThat(calls).hasValue(1);
      assertThat(election.isLeader()).isTrue();

      mayReturn.release();
      closed.get();
      assertThat(election.isLeader()).isFalse();
    }
  }

  @Test
  void shouldReportAndCloseTheApplicationsOwnElections() throws Exception {
    Table table;
    try (var context = start(Object.class, IN_MEMORY)) {
      table = context.getBean(Table.class);
      await(table.elect("importer", term -> mayReturn.acquire())::isLeader);
      await(
          () ->
              context
                      .getBean(SimpleMeterRegistry.class)
                      .find("raftlog.table.election.problem")
                      .gauge()
                  != null);

      assertThat(Contexts.count(context, "raftlog.table.election.leader")).isOne();
      assertThat(Contexts.count(context, "raftlog.table.election.problem")).isZero();
      assertThat(healthDetails(context))
          .containsEntry(
              "elections",
              List.of(
                  Map.of("log", "shared", "name", "importer", "leading", true, "leader", "n1")));
    }
    assertThat(table.elections()).isEmpty();
  }

  @Test
  void shouldDeclareTheLogUnlessItIsConfiguredAndAddNoLogBean() {
    Map.of("logs=orders", Retention.NEEDED, "logs=orders,shared", Retention.FOREVER)
        .forEach(
            (logs, retention) -> {
              try (var context = start(Object.class, "in-memory=true", "table.log=shared ", logs)) {
                assertThat(context.getBean(RaftLog.class).id()).isEqualTo("orders");
                assertThat(context.getBean(RaftLogs.class).log("shared").retention())
                    .isEqualTo(retention);
              }
            });
  }

  @Test
  void shouldCheckLeadershipOnTheAsyncThreadBeforeTheTransaction() {
    try (var context = start(Layered.class, IN_MEMORY)) {
      assertThat(((Advised) context.getBean(Layered.class)).getAdvisors())
          .extracting(advisor -> advisor.getClass().getSimpleName())
          .containsExactly(
              "AsyncAnnotationAdvisor",
              "DefaultPointcutAdvisor",
              "BeanFactoryTransactionAttributeSourceAdvisor");
    }
  }

  @Test
  void shouldRejectFinalUnscheduledAndNonVoidMethods() {
    Map.of(
            FinalMethod.class,
            "final method",
            FinalClass.class,
            "final class",
            Unscheduled.class,
            "must also have @Scheduled",
            WithResult.class,
            "must return void")
        .forEach(
            (bean, reason) ->
                assertThatThrownBy(() -> start(bean, IN_MEMORY)).hasMessageContaining(reason));
  }

  @Test
  void shouldFailWithoutATableOrWithAnInvalidLease() {
    assertThatThrownBy(() -> start(Manual.class, "in-memory=true", "logs=orders"))
        .hasMessageContaining("set raftlog.table.log");
    assertThatThrownBy(() -> start(Manual.class, "enabled=false", "table.log=shared"))
        .hasMessageContaining("raftlog.enabled=false");
    assertThatThrownBy(
            () -> start(Manual.class, "in-memory=true", "table.log=shared", "table.lease=10ms"))
        .hasStackTraceContaining("lease must be from 100 ms")
        .hasStackTraceContaining("raftlog.table.lease");
  }
}
