package io.raftlog.spring;

import static io.raftlog.spring.Application.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.observation.ObservationRegistry;
import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.ClientRights;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.RaftLogs;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spring.internal.payloads.JsonConverters;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests listeners that append with a template, and ignore the futures. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
@RaftLogCluster(
    nodes = 1,
    logs = {"test", "dead", "billed"},
    indexKeys = "billed")
// These tests ignore futures as an application does.
@SuppressWarnings("FutureReturnValueIgnored")
class ListenerAppendsTest {
  private interface Work {
    void run(String order) throws Exception;
  }

  record Billing(Work work) {
    @RaftLogListener(log = "test", subscription = "s", deadLetterLog = "dead", attempts = 1)
    void bill(String order) throws Exception {
      work.run(order);
    }
  }

  private TestCluster cluster;
  @AutoClose private ConfigurableApplicationContext context;
  private volatile RaftLogTemplate template;

  @BeforeEach
  void useCluster(TestCluster started) {
    cluster = started;
  }

  /** Starts with observations, whose callbacks must not count as the listener's recovery. */
  private void start(RaftLogs logs, Work work) {
    ObservationRegistry registry = ObservationRegistry.create();
    registry.observationConfig().observationHandler(observed -> true);
    context =
        Contexts.start(
            beans -> {
              beans.getBeanFactory().registerSingleton("node", logs);
              beans.getBeanFactory().registerSingleton("registry", registry);
              beans.getBeanFactory().registerSingleton("bean", new Billing(work));
            });
    template = context.getBean(RaftLogTemplate.class);
  }

  private static void order(RaftLog log, String... orders) {
    log.appendMessages("shop", 0, List.of(orders).stream().map(Message::ofText).toList()).join();
  }

  private static long committed(RaftLog log) {
    return log.groups().stream()
        .flatMap(group -> group.committedOffsets().stream())
        .reduce(0L, Math::max);
  }

  private void awaitProblem(String text) {
    cluster.awaitAsserted(
        () -> {
          ListenerStatus status = context.getBean(RaftLogListeners.class).statuses().get(0);
          assertThat(status.state()).isEqualTo(ListenerStatus.State.RETRYING);
          assertThat(status.problem()).contains(text);
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"SEND", "REQUEST", "ONCE"})
  void shouldWaitWithoutADeadLetterWhileAPermissionIsMissing(AppendKind kind) throws Exception {
    MemoryNetwork network = new MemoryNetwork();
    ClientRights rights =
        ClientRights.of("billing")
            .allowAll("test")
            .allowAll("dead")
            .allow(ClientRights.Action.READ, "billed");
    try (RaftLogNode node =
            RaftLogNode.builder("n1")
                .cluster("shop")
                .member("n1", "n1")
                .transport(network.transport())
                .storage(new MemoryStorage())
                .log("test")
                .log("dead")
                .log("billed")
                .indexKeys("billed")
                .start();
        RaftLogClient client =
            RaftLogClient.builder()
                .cluster("shop")
                .token("any")
                .transport(network.dial("n1"))
                .start()) {
      node.serveClients(network.listen(), token -> Optional.of(rights));
      start(client, order -> kind.append(template, "billed", order));

      order(node.log("test"), "a");

      awaitProblem("write to log billed has failed");
      context.close();
      assertThat(committed(node.log("test"))).isZero();
      assertThat(node.log("dead").status().endOffset()).isZero();
    }
  }

  @Test
  void shouldDeadLetterOnlyTheRecordWhoseChainedAppendFails() {
    start(
        cluster.leader(),
        order -> {
          Object result = order.equals("large") ? new byte[2 << 20] : "mail";
          template
              .appendRequest("billed", order, null, "invoice")
              .thenCompose(offset -> template.append("billed", result));
        });

    order(cluster.log(), "large", "small");

    cluster.await(() -> committed(cluster.log()) == 2);
    assertThat(texts(cluster.records("dead"))).containsExactly("large");
    assertThat(texts(cluster.records("billed"))).contains("mail");
  }

  @Test
  void shouldStoreEachResultOnceAndInOrderAfterTheTemplateWasFenced() {
    String[] orders = IntStream.range(0, 200).mapToObj(Integer::toString).toArray(String[]::new);
    start(cluster.leader(), order -> template.send("billed", order));
    cluster.await(template.append("billed", "first"));
    cluster.await(cluster.log("billed").producer("spring/n1"));

    order(cluster.log(), orders);

    cluster.await(() -> committed(cluster.log()) == orders.length);
    assertThat(texts(cluster.records("billed")).stream().skip(1)).containsExactly(orders);
    assertThat(cluster.records("dead")).isEmpty();
  }

  @Test
  void shouldDeadLetterAnOversizedResultWithoutRepeatingTheResultsQueuedBehindIt() {
    RaftLogClient client = cluster.addClient();
    AtomicInteger calls = new AtomicInteger();
    start(
        client,
        order -> {
          int call = calls.incrementAndGet();
          if (call == 1) {
            // The producer cannot register, so all three results queue.
            cluster.isolate(client);
          }
          template.send("billed", order.equals("huge") ? new byte[2 << 20] : order);
          if (call == 3) {
            cluster.heal();
          }
        });

    order(cluster.log(), "a", "huge", "z");

    cluster.await(() -> committed(cluster.log()) == 3);
    assertThat(texts(cluster.records("billed"))).containsExactly("a", "z");
    assertThat(texts(cluster.records("dead"))).containsExactly("huge");
  }

  @ParameterizedTest
  @EnumSource(names = {"SEND", "APPEND", "REQUEST"})
  void shouldWaitWithoutADeadLetterWhileTheTemplateIsClosed(AppendKind kind) {
    start(cluster.leader(), order -> kind.append(template, "billed", order));
    template.close();

    order(cluster.log(), "a");

    awaitProblem("the RaftLogTemplate is closed");
    assertThat(committed(cluster.log())).isZero();
    assertThat(cluster.records("dead")).isEmpty();
  }

  private static RaftLogTemplate templateOn(RaftLogClient client) {
    return new RaftLogTemplate(client, "shop", new JsonConverters.Missing(), Duration.ofMinutes(1));
  }

  @Test
  void shouldWaitForCapacityInAnAppendWithoutATimeout() {
    int results = RaftLogTemplateTest.MAX_PENDING_APPENDS + 1;
    RaftLogClient client = cluster.addClient();
    AtomicReference<Thread> listener = new AtomicReference<>();
    AtomicInteger accepted = new AtomicInteger();
    try (RaftLogTemplate remote = templateOn(client)) {
      start(
          cluster.leader(),
          order -> {
            listener.set(Thread.currentThread());
            for (int i = 0; i < results; i++) {
              remote.append("billed", order);
              accepted.incrementAndGet();
            }
          });
      cluster.isolate(client);
      order(cluster.log(), "a");
      cluster.await(
          () ->
              accepted.get() >= results - 1
                  && listener.get().getState() == Thread.State.TIMED_WAITING);

      cluster.heal();

      cluster.await(() -> committed(cluster.log()) == 1);
      assertThat(cluster.records("billed")).hasSize(results);
      assertThat(remote.failures().count()).isZero();
    }
  }

  @Test
  void shouldCommitOnlyWhenAnAppendThatHasTimedOutIsStored() {
    RaftLogClient client = cluster.addClient();
    CompletableFuture<Throwable> seen = new CompletableFuture<>();
    try (RaftLogTemplate remote = templateOn(client)) {
      start(
          cluster.leader(),
          order -> {
            cluster.isolate(client);
            seen.complete(
                remote.append("billed", order, Duration.ofMillis(20)).handle((r, e) -> e).join());
          });
      cluster.await(remote.append("billed", "first"));
      order(cluster.log(), "a");

      assertThat(cluster.await(seen)).isInstanceOf(AppendOutcomeUnknownException.class);
      await().during(Duration.ofMillis(300)).until(() -> committed(cluster.log()) == 0);
      cluster.heal();

      cluster.await(() -> committed(cluster.log()) == 1);
      assertThat(texts(cluster.records("billed"))).containsExactly("first", "a");
    }
  }
}
