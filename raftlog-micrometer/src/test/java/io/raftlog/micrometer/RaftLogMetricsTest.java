package io.raftlog.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftlog.BackupOptions;
import io.raftlog.ClientAccess;
import io.raftlog.ClientEndpoint;
import io.raftlog.ClientRights;
import io.raftlog.ClusterBackup;
import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.LogStatus;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.ReadOptions;
import io.raftlog.RetryLaterException;
import io.raftlog.StateMachine;
import io.raftlog.Subscription;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.CertificateStatus;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.Transport;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.OutputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Timeout(60)
@Execution(ExecutionMode.CONCURRENT)
class RaftLogMetricsTest {
  private static final Instant EXPIRY = Instant.ofEpochSecond(4_000_000_000L);
  private static final LogOptions OPTIONS =
      LogOptions.builder()
          .heartbeatInterval(Duration.ofMillis(30))
          .electionTimeout(Duration.ofMillis(300))
          .build();

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT).throwExceptionOnRegistrationFailure();
  private final MemoryNetwork network = new MemoryNetwork();
  private final List<RaftLogNode> nodes = new ArrayList<>();
  private volatile CertificateStatus certificate = new CertificateStatus("CN=n1", EXPIRY, EXPIRY);

  @AfterEach
  void close() {
    nodes.forEach(RaftLogNode::close);
  }

  @Test
  void shouldReportTheKeyIndexOfIndexedLogsOnly() throws Exception {
    RaftLogNode member =
        RaftLogNode.builder("n1")
            .cluster("test")
            .member("n1", "n1")
            .transport(network.transport())
            .storage(new MemoryStorage())
            .log("orders", OPTIONS)
            .log("plain", OPTIONS)
            .indexKeys("orders")
            .indexKeys("later")
            .start();
    nodes.add(member);
    new RaftLogMetrics(member).bindTo(registry);
    member.log("orders").append("p", 0, new byte[1]).get();
    member.createLog("later", OPTIONS).get();

    until(() -> registry.find("raftlog.key.index.ready").gauges().size() == 2);
    until(() -> gauge("raftlog.key.index.lag", "log", "orders") == 0);

    assertThat(gauge("raftlog.key.index.ready", "log", "orders")).isEqualTo(1);
    assertThat(registry.find("raftlog.key.index.lag").tag("log", "plain").gauge()).isNull();
  }

  @Test
  @Tag("slow")
  void shouldReportTheBackupFolderAsHealthyOnlyOnceItWorks(@TempDir Path volume) throws Exception {
    Path folder = volume.resolve("shop");
    RaftLogNode member =
        RaftLogNode.builder("n1")
            .cluster("test")
            .member("n1", "n1")
            .transport(network.transport())
            .storage(new MemoryStorage())
            .log("orders", OPTIONS)
            .backup(folder, BackupOptions.DEFAULT.withInterval(Duration.ofMillis(200)))
            .start();
    try (member) {
      new RaftLogMetrics(member).bindTo(registry);
      until(() -> registry.find("raftlog.backup.healthy").gauge() != null);
      until(() -> gauge("raftlog.backup.age") > 0.3);
      assertThat(gauge("raftlog.backup.healthy")).isZero();

      Files.createDirectory(folder);

      until(() -> gauge("raftlog.backup.healthy") == 1);
      assertThat(registry.scrape())
          .contains("raftlog_backup_age_seconds{", "raftlog_backup_healthy{");
      checkThatMetersAreDocumented();
    }
  }

  @Test
  @Tag("slow")
  void shouldCountARepair() throws Exception {
    AtomicBoolean isCorrupt = new AtomicBoolean();
    NodeStorage faulty = new CorruptibleStorage(new MemoryStorage(), isCorrupt);
    for (String id : List.of("n1", "n2")) {
      nodes.add(
          RaftLogNode.builder(id)
              .cluster("test")
              .members("n1=n1,n2=n2")
              .transport(network.transport())
              .storage(nodes.isEmpty() ? faulty : new MemoryStorage())
              .log("orders", OPTIONS)
              .start());
    }
    RaftLogNode member = nodes.get(0);
    new RaftLogMetrics(member).bindTo(registry);
    member.log("orders").append("p", 0, new byte[1]).get();

    isCorrupt.set(true);
    ClusterBackup.exportTo(member, OutputStream.nullOutputStream());

    until(() -> count("raftlog.storage.repairs") == 1);
  }

  @Test
  void shouldReportNoLagForAReplayBookmark() throws Exception {
    RaftLogNode member = startWithMetrics(1);
    member.log("orders").subscription("replay/events/mails").get();
    member.log("orders").subscription("shipping").get();

    until(
        () ->
            registry.find("raftlog.subscription.lag").tag("subscription", "shipping").gauge()
                != null);

    assertThat(registry.find("raftlog.subscription.lag").gauges()).hasSize(1);
  }

  @Test
  void shouldCountEveryAppendAndRead() throws Exception {
    RaftLog log = startWithMetrics(1).log("orders");
    Producer producer = log.producer("p").get();
    for (int i = 0; i < 3000; i++) {
      var unused =
          producer.appendMessages(List.of(Message.of(new byte[50]), Message.of(new byte[50])));
    }
    producer.flush().get();
    int read = log.read(5990, ReadOptions.DEFAULT).get().records().size();

    assertThat(count("raftlog.appends", "outcome", "appended")).isEqualTo(3000);
    assertThat(count("raftlog.append.records")).isEqualTo(6000);
    assertThat(count("raftlog.read.records")).isEqualTo(read);
    assertThat(gauge("raftlog.cache.size", "cache", "tail")).isGreaterThan(300_000);
    assertThat(gauge("raftlog.inflight.appends")).isZero();
    assertThat(millis("raftlog.append.phase"))
        .isPositive()
        .isCloseTo(millis("raftlog.append.duration"), within(0.001));
  }

  @Test
  void shouldExposeOnlyClientSideMetersOnAClient() throws Exception {
    // given
    RaftLogNode member = startWithMetrics(1);
    member.log("orders").subscription("billing").get();
    SimpleMeterRegistry own = new SimpleMeterRegistry();
    String token = "0123456789abcdef";
    try (RaftLogClient client =
        RaftLogClient.builder()
            .cluster("test")
            .token(token)
            .transport(network.dial(member.id().value()))
            .start()) {
      RaftLog log = client.log("orders");
      new RaftLogMetrics(client).bindTo(own);
      Gauge end = own.get("raftlog.log.end.offset").gauge();
      assertThat(end.value()).isNaN();

      // when
      ClientEndpoint endpoint =
          member.serveClients(
              network.listen(), ClientAccess.ofToken(token, ClientRights.of("a").allowAll("*")));
      log.append("p", 0, new byte[1]).get();

      // then
      until(() -> end.value() == 1 && own.find("raftlog.subscription.lag").gauge() != null);
      until(() -> own.get("raftlog.append.records").counter().count() == 1);
      assertThat(own.getMeters())
          .extracting(meter -> meter.getId().getName())
          .noneMatch(
              name ->
                  name.matches(
                      "raftlog.(leader|log.size|subscription.blocked|(disk|stor|cache|append.phase).*)"));

      // when, then
      endpoint.close();
      until(() -> Double.isNaN(end.value()));
    }
  }

  @Test
  void shouldShowConnectedClientsAndTheirQuotas() throws Exception {
    RaftLogNode member = startWithMetrics(1);
    try (RaftLogClient client = clientOf(member)) {
      client.log("orders").append("p", 0, new byte[1]).get();

      until(() -> registry.scrape().contains("principal=\"shop\",quota=\"producers\"} 1.0"));
      until(() -> registry.scrape().contains("principal=\"shop\"} 1.0"));

      assertThat(gauge("raftlog.clients")).isEqualTo(1);
      assertThat(gauge("raftlog.client.quota.limit", "principal", "shop", "quota", "producers"))
          .isEqualTo(2_500);
      checkThatMetersAreDocumented();
      member.close();
      assertThat(registry.getMeters()).isEmpty();
    }
  }

  private RaftLogClient clientOf(RaftLogNode member) {
    member.serveClients(
        network.listen(), token -> Optional.of(ClientRights.of("shop").allowAll("*")));
    return RaftLogClient.builder().cluster("test").token("any").transport(network.dial()).start();
  }

  @Test
  void shouldReportCompressedAndUncompressedSizes() throws Exception {
    startWithMetrics(1).log("orders").append("p", 0, new byte[100_000]).get();

    assertThat(count("raftlog.stored.uncompressed")).isBetween(1e5, 1.01e5);
    assertThat(count("raftlog.stored.size")).isBetween(400.0, 1_000.0);
  }

  @Test
  void shouldShowThatATrimShrinksTheLog() throws Exception {
    RaftLog log = startWithMetrics(1).log("orders");
    byte[] random = new byte[100_000];
    new SplittableRandom(1).nextBytes(random);
    for (int i = 0; i < 10; i++) {
      log.append("p", i, random).get();
    }
    assertThat(gauge("raftlog.log.size")).isBetween(1e6, 1.01e6);

    log.trimBefore(9).get();

    until(() -> gauge("raftlog.log.size") < 300_000);
    assertThat(log.read(0, ReadOptions.DEFAULT)).isCompletedExceptionally();
    assertThat(count("raftlog.read.failures", "reason", "trimmed")).isEqualTo(1);
  }

  @Test
  @Tag("long")
  void shouldCountEachRejectionOfAProducerOnce() throws Exception {
    RaftLogNode node = startWithMetrics(3);
    Producer producer = node.log("orders").producer("p").get();
    network.isolate(node.id());

    var appends = Stream.generate(() -> producer.append(new byte[1])).limit(16_400).toList();
    long refused = appends.stream().filter(CompletableFuture::isCompletedExceptionally).count();

    assertThat(
            (long)
                count(
                    "raftlog.append.failures",
                    "member",
                    node.id().toString(),
                    "reason",
                    "backpressure"))
        .isPositive()
        .isEqualTo(refused);

    // A node's close would report the appends that are still in flight.
    network.heal();
    appends.forEach(append -> append.handle((result, thrown) -> thrown).join());
  }

  @Test
  void shouldShowABlockedConsumerUntilItsRecordIsSkipped() throws Exception {
    RaftLog log = startWithMetrics(1).log("orders");
    log.append("p", 0, new byte[1]).get();
    String gauge = "(?s).*raftlog_subscription_blocked\\{[^}]*} ";

    log.consume(
        "mails",
        record -> {
          throw new IllegalStateException("a bad record");
        });
    until(() -> registry.scrape().matches(gauge + "1.*"));
    log.skip("mails", 0).get();

    until(() -> registry.scrape().matches(gauge + "0.*"));
  }

  @Test
  void shouldAddAndRemoveTheMetersOfASubscription() throws Exception {
    RaftLog log = startWithMetrics(1).log("orders");
    log.append("p", 0, new byte[1]).get();

    Subscription subscription = log.subscription("a\"b}").get();
    until(() -> registry.scrape().contains("subscription=\"a\\\"b}\"} 1.0"));
    subscription.remove().get();

    until(() -> !registry.scrape().contains("subscription="));
  }

  @Test
  void shouldShowWhenTheCertificateExpires() throws Exception {
    startWithMetrics(1);

    assertThat(registry.scrape())
        .contains("raftlog_certificate_expiry_seconds{member=\"n1\"} 4.0E9")
        .contains("raftlog_certificate_due{member=\"n1\"} 0.0");
    certificate = new CertificateStatus("CN=n1", EXPIRY, Instant.EPOCH);
    assertThat(gauge("raftlog.certificate.due")).isEqualTo(1);
    assertThat(gauge("raftlog.certificate.refused")).isZero();
    certificate = new CertificateStatus("CN=n1", EXPIRY, EXPIRY, Optional.of("wrong key"));
    assertThat(gauge("raftlog.certificate.refused")).isEqualTo(1);
  }

  @Test
  void shouldShowAStoppedStateMachineUntilItIsClosed() throws Exception {
    RaftLogNode node = startWithMetrics(1);
    try (var machine = node.replicated("orders", Broken::new)) {
      until(() -> registry.find("raftlog.state.delay").gauge() != null && node.isReady());
      assertThat(gauge("raftlog.state.stopped")).isZero();

      assertThat(machine.submit(new byte[1])).failsWithin(Duration.ofSeconds(30));

      assertThat(gauge("raftlog.state.stopped")).isEqualTo(1);
      assertThat(gauge("raftlog.state.ready")).isZero();
      checkThatMetersAreDocumented();
    }
    until(() -> !registry.scrape().contains("raftlog_state_"));
  }

  @Test
  void shouldAddAndRemoveTheMetersOfALog() throws Exception {
    RaftLogNode node = startWithMetrics(1);
    int before = registry.getMeters().size();

    for (int life = 0; life < 2; life++) {
      node.createLog("extra").get().append("p", 0, new byte[1]).get();
      assertThat(count("raftlog.append.records", "log", "extra")).isEqualTo(1);
      node.deleteLog("extra").get();
      until(() -> registry.getMeters().size() == before);
    }
  }

  @Test
  @Tag("long")
  void shouldFollowAChangeOfLeader() {
    RaftLogNode old = startWithMetrics(3);
    String id = old.id().toString();
    until(() -> registry.find("raftlog.follower.lag").gauges().size() == 2);

    network.isolate(old.id());

    until(
        () ->
            registry.get("raftlog.leader.changes").counters().stream()
                    .filter(changes -> changes.count() > 0)
                    .count()
                >= 2);
    until(() -> registry.find("raftlog.follower.lag").tag("member", id).gauge() == null);
    until(() -> gauge("raftlog.node.ready", "member", id) == 0);
  }

  @Test
  void shouldLeaveNoMeterBehind() throws Exception {
    start(1);
    RaftLogNode node = nodes.get(0);
    registry.config().commonTags("application", "shop");
    RaftLogMetrics metrics = new RaftLogMetrics(node);
    metrics.bindTo(registry);
    metrics.close();
    assertThat(registry.getMeters()).isEmpty();

    metrics.bindTo(registry);
    metrics.bindTo(registry);
    node.log("orders").append("p", 0, new byte[1]).get();
    assertThat(count("raftlog.append.records")).isEqualTo(1);
    node.close();
    assertThat(registry.getMeters()).isEmpty();
  }

  @Test
  void shouldRemoveBucketsThatARegistryKeepsAsGauges() {
    start(1);
    MeterRegistry simple = new SimpleMeterRegistry();
    new RaftLogMetrics(nodes.get(0)).bindTo(simple);

    nodes.get(0).close();

    assertThat(simple.getMeters()).isEmpty();
  }

  @Test
  void shouldAgreeWithDocsDashboardAndAlerts() throws Exception {
    RaftLogNode leader = startWithMetrics(2);
    leader.log("orders").subscription("s").get();
    letAKeyWait(failTwoRecords(leader));
    try (RaftLogClient client = clientOf(leader)) {
      client.log("orders").read(0).get();
    }

    var unused = leader.replicated("orders", Broken::new); // closed with the node
    Path folder = Path.of("../examples/deploy/monitoring");
    String queries =
        Files.readString(folder.resolve("dashboard.json"))
            + Files.readString(folder.resolve("alerts.yaml"));
    List<String> used =
        Pattern.compile("raftlog_\\w+")
            .matcher(queries)
            .results()
            .map(name -> name.group() + "{")
            // These meters need Spring, a key index, an outbox, a consumer or a backup folder.
            .filter(
                name ->
                    !name.matches(
                        "raftlog_(template_failures_total|listener_skipped_total|listener_retrying|outbox_blocked|outbox_backlog|outbox_relayed_total|outbox_oldest_age_seconds|table_election_problem|key_index_ready|decider_trimmable|subscription_outbox_age_seconds|consumer_blocked|backup_age_seconds|backup_healthy)."))
            .toList();

    await().untilAsserted(() -> assertThat(registry.scrape()).contains(used));

    checkThatMetersAreDocumented();
  }

  @Test
  void shouldShowDeadLettersPausesAndLagBySliceAndTime() throws Exception {
    RaftLogNode node = startWithMetrics(1);
    RaftLog log = failTwoRecords(node);
    log.pause("mails").get();
    log.append("p", 2, new byte[1]).get();

    await()
        .ignoreExceptions()
        .untilAsserted(
            () -> {
              assertThat(gauge("raftlog.subscription.dead.letters", "log", "jobs")).isEqualTo(2);
              assertThat(gauge("raftlog.subscription.paused", "log", "jobs")).isEqualTo(1);
              assertThat(gauge("raftlog.subscription.slice.lag", "slice", "1")).isEqualTo(1);
              assertThat(gauge("raftlog.subscription.lag.time", "log", "jobs"))
                  .isBetween(0.001, 60.0);
            });
    node.log("failed").trimBefore(2).get();
    until(() -> gauge("raftlog.subscription.dead.letters") == 0);
  }

  @Test
  void shouldShowWaitingKeysAndTheLagOfTheOtherKeys() throws Exception {
    letAKeyWait(failTwoRecords(startWithMetrics(1)));

    await()
        .ignoreExceptions()
        .untilAsserted(
            () -> {
              assertThat(gauge("raftlog.subscription.waiting.keys")).isEqualTo(2);
              assertThat(gauge("raftlog.subscription.waiting.offset")).isZero();
              assertThat(gauge("raftlog.subscription.waiting.age")).isBetween(0.001, 60.0);
              assertThat(gauge("raftlog.subscription.ahead.position")).isEqualTo(2);
              assertThat(gauge("raftlog.subscription.ahead.lag")).isZero();
              assertThat(gauge("raftlog.subscription.ahead.lag.time")).isZero();
            });
  }

  private static void letAKeyWait(RaftLog log) {
    log.consume(
        "webhooks",
        ConsumeOptions.DEFAULT.withSlices(2),
        record -> {
          throw RetryLaterException.forKey("no endpoint", Duration.ofSeconds(1));
        });
  }

  private static RaftLog failTwoRecords(RaftLogNode node) throws Exception {
    node.createLog("failed", OPTIONS).get();
    RaftLog log = node.createLog("jobs", OPTIONS).get();
    log.appendMessages("p", 0, List.of(Message.of(new byte[1]), Message.of(new byte[1]))).get();
    ConsumerFeed feed =
        log.consume(
            "mails",
            ConsumeOptions.DEFAULT.withSlices(2).withAttempts(1).withDeadLetters("failed"),
            record -> {
              throw new IllegalStateException("a bad record");
            });
    until(() -> log.subscriptions().stream().anyMatch(each -> each.position() == 2));
    feed.close();
    feed.stopped().get();
    return log;
  }

  private void checkThatMetersAreDocumented() throws Exception {
    String page = Files.readString(Path.of("../docs/reference/metrics.md"));
    registry.forEachMeter(meter -> assertThat(page).contains("`" + meter.getId().getName() + "`"));
  }

  /** Starts a cluster with metrics, and returns its leader. */
  private RaftLogNode startWithMetrics(int size) {
    start(size);
    nodes.forEach(node -> new RaftLogMetrics(node).bindTo(registry));
    until(() -> nodes.stream().allMatch(RaftLogNode::isReady));
    return await()
        .until(
            () ->
                nodes.stream()
                    .filter(node -> node.log("orders").status().role() == LogStatus.Role.LEADER)
                    .findAny(),
            Optional::isPresent)
        .orElseThrow();
  }

  private void start(int size) {
    List<String> ids = List.of("n1", "n2", "n3").subList(0, size);
    for (String id : ids) {
      RaftLogNode.Builder builder = RaftLogNode.builder(id).cluster("test").log("orders", OPTIONS);
      ids.forEach(member -> builder.member(member, member));
      nodes.add(builder.transport(transportWithCertificate()).storage(new MemoryStorage()).start());
    }
  }

  private Transport transportWithCertificate() {
    Transport memory = network.transport();
    InvocationHandler calls =
        (proxy, method, arguments) ->
            method.getName().equals("certificates")
                ? List.of(certificate)
                : method.invoke(memory, arguments);
    Class<?>[] types = {Transport.class};
    return (Transport) Proxy.newProxyInstance(Transport.class.getClassLoader(), types, calls);
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(Duration.ofSeconds(30)).until(condition);
  }

  private double count(String name, String... tags) {
    return registry.get(name).tags(tags).counter().count();
  }

  private double gauge(String name, String... tags) {
    return registry.get(name).tags(tags).gauge().value();
  }

  private double millis(String name) {
    return registry.get(name).timers().stream()
        .mapToDouble(timer -> timer.totalTime(TimeUnit.MILLISECONDS))
        .sum();
  }

  private static final class Broken implements StateMachine {
    @Override
    public byte[] apply(LogRecord command) {
      throw new IllegalStateException("no such item");
    }

    @Override
    public void save(DataOutputStream out) {}

    @Override
    public void load(DataInputStream in) {}
  }
}
