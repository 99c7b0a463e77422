package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.Consistency;
import io.raftlog.ConsumerFeed;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.RaftLogs;
import io.raftlog.StartAt;
import io.raftlog.harness.Manual;
import io.raftlog.table.Table;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.ConnectException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.util.function.ThrowingConsumer;

/** Compiles the recipes of the Spring guides, and causes the failures that they must survive. */
@Tag("slow")
@Tag("full")
class SpringRecipesTest {
  private static final Manual MANUAL = new Manual(Path.of("../docs/use"));
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final String IMPORTS =
      """
      import io.raftlog.*;
      import io.raftlog.spring.*;
      import io.raftlog.table.Table;
      import java.net.*;
      import java.net.http.*;
      import java.time.*;
      import java.util.concurrent.CompletableFuture;
      import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
      import org.springframework.beans.factory.annotation.Autowired;
      import org.springframework.scheduling.annotation.Scheduled;
      import org.springframework.util.function.ThrowingConsumer;
      """;

  /** The other system that a recipe calls. */
  private static final class Partner implements ThrowingConsumer<Object> {
    final AtomicInteger failuresLeft = new AtomicInteger();
    final List<String> received = new CopyOnWriteArrayList<>();

    @Override
    public void acceptWithException(Object request) throws ConnectException {
      if (failuresLeft.getAndDecrement() > 0) {
        throw new ConnectException("Connection refused");
      }
      received.add(request.toString());
    }
  }

  private final Partner partner = new Partner();
  private URLClassLoader loader;
  private AnnotationConfigApplicationContext context;
  @TempDir Path folder;

  @AfterEach
  void close() throws IOException {
    if (context != null) {
      context.close();
      loader.close();
    }
  }

  @Test
  void shouldBillAfterAnOutageThatOutlastsTheAttempts() throws Exception {
    String method =
        MANUAL
            .block("spring.md", "RetryLaterException")
            .replace("payments.charge", "partner.acceptWithException");
    start("Billing", "class Billing { record Order(String item) {} " + method + "}");
    partner.failuresLeft.set(2);

    append("orders", "Order", "{\"item\":\"tea\"}");

    await().atMost(LIMIT).until(() -> partner.received.contains("Order[item=tea]"));
    assertThat(log("failed").status().endOffset()).isZero();
  }

  @Test
  void shouldNotBookARefundBeforeItsFailingPayment() throws Exception {
    start(
        "Ledger",
        MANUAL
            .block("spring-listeners.md", "class Ledger")
            .replace("System.out.println", "partner.accept"));
    partner.failuresLeft.set(2);

    append("orders", "Paid", "{\"cents\":5}");
    append("orders", "Refunded", "{\"cents\":5}");

    await().atMost(LIMIT).until(() -> partner.received.contains("refunded 5"));
    assertThat(partner.received).containsExactly("ann paid 5", "refunded 5");
  }

  @Test
  void shouldSendTheReportsOfMissedDays() throws Exception {
    String method =
        MANUAL
            .block("spring-table.md", "report/day")
            .replace("sendReport", "partner.accept")
            .replace("LocalDate.now(ZoneOffset.UTC)", "LocalDate.of(2026, 3, 2)");
    start(
        "Jobs",
        "class Jobs implements Runnable { @Autowired Table table; public void run() { sendDailyReport(); }"
            + method
            + "}");
    Runnable job = context.getBean("jobs", Runnable.class);
    context.getBean(Table.class).put("report/day", "2026-02-27").join();
    partner.failuresLeft.set(1);

    assertThatThrownBy(job::run).hasCauseInstanceOf(ConnectException.class);
    job.run();
    job.run();

    assertThat(partner.received).containsExactly("2026-02-28", "2026-03-01", "2026-03-02");
  }

  @Test
  void shouldDeclineARedeliveredPaymentAfterADeposit() throws Exception {
    start("Accounts", MANUAL.block("events.md", "class Accounts"));
    String payment = "{\"id\":\"%s\",\"account\":\"ann\",\"cents\":%d}";
    append("payments", "Payment", payment.formatted("p1", 600));
    awaitPayments(1);
    append("accounts", "Deposited", "{\"cents\":1000}");

    log("payments").seek("withdrawals", StartAt.earliest()).join();
    append("payments", "Payment", payment.formatted("p2", -500));
    append("payments", "Payment", payment.formatted("p3", 1000));
    awaitPayments(3);

    assertThat(log("accounts").read(0).join().records())
        .map(event -> event.header(RaftLogType.HEADER).orElseThrow().text())
        .containsExactly("Declined", "Deposited", "Declined", "Withdrawn");
  }

  @Test
  void shouldRetryARecordWhoseMonoFailsAfterTheMethodHasReturned() throws Exception {
    String method =
        MANUAL
            .block("spring-listeners.md", "toFuture()")
            .replace(
                "warehouse.reserve(order)",
                "reactor.core.publisher.Mono.just(order).delayElement(Duration.ofMillis(20)).doOnNext(partner)");
    start("Shipping", "class Shipping { record Order(String item) {} " + method + "}");
    partner.failuresLeft.set(2);

    append("orders", "Order", "{\"item\":\"tea\"}");
    append("orders", "Order", "{\"item\":\"pot\"}");

    await().atMost(LIMIT).until(() -> partner.received.contains("Order[item=pot]"));
    assertThat(partner.received).containsExactly("Order[item=tea]", "Order[item=pot]");
  }

  @Test
  void shouldRetryAndResumeOnALogThatWasCreatedAtRuntime() throws Exception {
    start(
        "Tenants",
        "class Tenants { record Order(String item) {} @Autowired RaftLogs logs; @Autowired RaftLogTemplate template;"
            + MANUAL.block("spring-listeners.md", "listenTo").replace("bill(", "partner.accept(")
            + "}");
    Object tenants = context.getBean("tenants");
    Method listenTo = tenants.getClass().getDeclaredMethod("listenTo", String.class);
    listenTo.setAccessible(true);
    RaftLog log = context.getBean(RaftLogNode.class).createLog("tenant-7").join();

    for (String item : List.of("tea", "pot")) {
      partner.failuresLeft.set(1);
      append(log.id(), "Order", "{\"item\":\"" + item + "\"}");
      long end = log.endOffset(Consistency.LINEARIZABLE).join();
      ConsumerFeed feed = (ConsumerFeed) listenTo.invoke(tenants, log.id());
      await()
          .atMost(LIMIT)
          .until(() -> log.subscriptions().stream().anyMatch(group -> group.position() == end));
      feed.close();
    }

    assertThat(partner.received).containsExactly("Order[item=tea]", "Order[item=pot]");
  }

  private void awaitPayments(long count) {
    await()
        .atMost(LIMIT)
        .until(
            () ->
                log("payments").subscriptions().stream()
                    .anyMatch(group -> group.position() == count));
  }

  private RaftLog log(String id) {
    return context.getBean(RaftLogs.class).log(id);
  }

  private void append(String log, String type, String json) {
    context
        .getBean(RaftLogTemplate.class)
        .append(
            log, Message.ofText(json).withTextKey("ann").withTextHeader(RaftLogType.HEADER, type))
        .join();
  }

  /** Adds the field {@code partner} to a class, and starts an application with that class. */
  private void start(String name, String code) throws Exception {
    String source =
        IMPORTS
            + code.substring(0, code.lastIndexOf('}'))
            + "@Autowired ThrowingConsumer<Object> partner; }";
    Path file = Files.writeString(folder.resolve(name + ".java"), source);
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", file.toString()))
        .isZero();
    loader = new URLClassLoader(new URL[] {folder.toUri().toURL()});
    Class<?> recipe = loader.loadClass(name);
    context =
        Contexts.start(
            beans -> {
              beans.getBeanFactory().registerSingleton("partner", partner);
              beans.register(
                  recipe, RaftLogAutoConfiguration.class, RaftLogTableAutoConfiguration.class);
            },
            "in-memory=true",
            "logs=orders,failed,accounts,payments",
            "events.logs=accounts",
            "table.log=shared",
            "listener.attempts=2");
  }
}
