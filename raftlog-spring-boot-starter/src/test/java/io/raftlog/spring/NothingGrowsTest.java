package io.raftlog.spring;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.Measurement;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftlog.ClientEndpoint;
import io.raftlog.ClusterBackup;
import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.Feed;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.RaftLogs;
import io.raftlog.StartAt;
import io.raftlog.harness.FreePorts;
import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.jdbc.Database;
import io.raftlog.micrometer.RaftLogMetrics;
import io.raftlog.netty.NettyClients;
import io.raftlog.spi.LogObserver;
import io.raftlog.table.Table;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.management.JMException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Repeats what a service does for months, on a member and on a client, and fails if any class,
 * thread or meter grows with the repetitions.
 */
@Tag("slow")
@Isolated
@Timeout(240)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class NothingGrowsTest {
  private static final String TOKEN = "0123456789abcdef";
  private static final String LOG = "orders";
  private static final Duration TIMEOUT = Duration.ofSeconds(25);

  /** Methods that return something to close, but open nothing or can be called only once. */
  private static final Set<String> NOT_REPEATED =
      Set.of("instance", "replicated", "replicatedTyped", "serveClients");

  /** All classes except those of the embedded database, which caches the values it has seen. */
  private static final Predicate<String> ALL_CLASSES =
      Pattern.compile("org\\.h2\\.").asPredicate().negate();

  /**
   * The classes that steps with writes must not add to. This leaves out the stored records and the
   * arrays and collections that hold them, whose limits other tests check, and the first 10,000
   * pairs of a log and a payload type.
   */
  private static final Predicate<String> ALL_BUT_DATA =
      Pattern.compile(
              "^(?!.*(format\\.entry|replica\\.(log|tables)|StoredEntryCache|TypeCollisions))"
                  + "(io\\.raftlog|io\\.micrometer|.*(CompletableFuture|Channel|Thread)$|threads|meters)")
          .asPredicate();

  private interface Step {
    void run() throws Exception;
  }

  private interface Steps {
    void run(int times) throws Exception;
  }

  private interface Opener {
    AutoCloseable open(Instance on) throws Exception;
  }

  /** A method without side effects, with its receiver and arguments. */
  private record Query(Object target, Method method, List<Object> arguments) {}

  static class Listeners {
    @RaftLogListener(log = LOG, subscription = "billing", transactional = true)
    void bill(LogRecord order) {}

    @RaftLogListener(log = LOG, subscription = "mails", deadLetterLog = "failed")
    void mail(LogRecord order) {}

    @RaftLogListener(log = LOG, subscription = "")
    void cache(LogRecord order) {}

    @RaftLogListener(log = "poisoned", subscription = "blocked")
    void fail(LogRecord record) {
      throw new IllegalStateException("cannot handle any record");
    }
  }

  private record Instance(AnnotationConfigApplicationContext context) {
    <T> T get(Class<T> type) {
      return context.getBean(type);
    }

    RaftLogs logs() {
      return get(RaftLogs.class);
    }

    RaftLog log() {
      return logs().log(LOG);
    }
  }

  /** How to use each method that opens something, by the method's name. */
  private static final Map<String, Opener> OPENERS =
      Map.ofEntries(
          entry("producer", on -> on.logs().log("failed").producer("opened").get()),
          entry("subscription", on -> on.log().subscription("opened").get()),
          entry("subscribe", on -> caughtUp(on.log().subscribe(StartAt.earliest(), record -> {}))),
          entry("consume", on -> subscribed(on.log().consume("single", record -> {}))),
          entry(
              "consumeBatches",
              on ->
                  subscribed(
                      on.get(Database.class)
                          .consumeBatches(
                              on.log(), "batches", ConsumeOptions.DEFAULT, (sql, batch) -> {}))),
          entry("watchStatus", on -> on.log().watchStatus(status -> {})),
          entry("observe", on -> on.logs().observe((log, usage) -> new LogObserver() {})),
          entry("outbox", on -> on.get(Database.class).outbox(on.log(), "opened")),
          entry("elect", on -> on.get(Table.class).elect("opened", term -> {})));

  private final TestDatabase database = new TestDatabase();
  private final List<Instance> instances = new ArrayList<>();
  private RaftLogNode node;
  private String clientAddress;
  private final AtomicInteger calls = new AtomicInteger();

  @BeforeAll
  void start(@TempDir Path data) throws Exception {
    start(
        "id=n1",
        "data=" + data,
        "members=n1=" + FreePorts.address(),
        "logs=orders,failed,poisoned,accounts",
        "events.logs=accounts",
        "defaults.cache-bytes=0",
        "serve.address=127.0.0.1:0",
        "serve.token=" + TOKEN);
    node = instances.get(0).get(RaftLogNode.class);
    clientAddress = instances.get(0).get(ClientEndpoint.class).address();
    start("servers=" + clientAddress, "client.token=" + TOKEN);
    for (Instance each : instances) {
      each.logs().awaitReady(TIMEOUT);
      each.get(RaftLogTemplate.class).append(LOG, "tea").get();
      each.get(RaftLogTemplate.class).appendRequest("accounts", "r", "alice", "opened").get();
      database.commit(() -> each.get(RaftLogOutbox.class).add(LOG, "jam"));
      each.get(Table.class).put("flag", "on").get();
      each.get(Table.class).elect("nightly", term -> new CountDownLatch(1).await());
    }
    // The gauges of the client's quotas appear at a later refresh, and would count as growth.
    MeterRegistry registry = instances.get(0).get(MeterRegistry.class);
    for (String log : node.logs()) {
      await()
          .atMost(TIMEOUT)
          .until(() -> registry.find("raftlog.client.quota.used").tag("log", log).gauge() != null);
    }
  }

  private void start(String... settings) {
    Stream<String> common =
        Stream.of(
            "MANAGEMENT_ENDPOINTS_WEB_EXPOSURE_INCLUDE=raftlog",
            "cluster=shop",
            "table.log=table",
            "listener.backoff=1h",
            "listener.max-backoff=1h");
    instances.add(
        new Instance(
            Contexts.start(
                context -> {
                  context.registerBean(Listeners.class);
                  context.register(RaftLogAutoConfiguration.class);
                  database.addTo(context);
                  context.register(RaftLogTableAutoConfiguration.class);
                },
                Stream.concat(common, Stream.of(settings)).toArray(String[]::new))));
  }

  @AfterAll
  void close() {
    for (int i = instances.size() - 1; i >= 0; i--) {
      instances.get(i).context().close();
    }
    database.close();
  }

  @Test
  void shouldKeepNothingOfMetersHealthAndStatuses() throws Exception {
    List<Query> queries = instances.stream().flatMap(on -> queriesOf(subjectsOf(on))).toList();

    assertThat(queries)
        .extracting(query -> query.method().getName())
        .contains("statuses", "status", "groups", "clients", "replica", "problem", "node", "log");
    assertNothingGrows(30, ALL_CLASSES, () -> poll(queries));
  }

  @Test
  void shouldKeepNothingWhileAGroupIsBlocked() throws Exception {
    node.log("poisoned").append("p", 0, Message.ofText("bad")).get();
    List<ConsumerFeed> feeds =
        instances.stream()
            .map(on -> on.logs().log("poisoned"))
            .map(
                log ->
                    log.consume("stuck", record -> new CountDownLatch(1).await(1, TimeUnit.HOURS)))
            .toList();
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                !node.log("poisoned").consumers().stream()
                    .flatMap(each -> each.failingRecords().stream())
                    .toList()
                    .isEmpty());
    List<Query> queries = queriesOf(List.copyOf(feeds)).toList();

    assertNothingGrows(
        30,
        ALL_CLASSES,
        () -> {
          poll(queries);
          for (ConsumerFeed feed : feeds) {
            assertThat(feed.caughtUp().orTimeout(1, TimeUnit.MILLISECONDS)).failsWithin(TIMEOUT);
          }
        });
  }

  @Test
  void shouldKeepNothingOfWhatWasOpenedAndClosed() throws Exception {
    assertThat(instances.stream().flatMap(on -> methodsOf(subjectsOf(on))))
        .filteredOn(NothingGrowsTest::opens)
        .extracting(Method::getName)
        .as("each method that opens something needs an entry in OPENERS")
        .allMatch(name -> OPENERS.containsKey(name) || NOT_REPEATED.contains(name));

    // A log keeps up to 15 ended reads and their closed subscribers until its next sweep. That
    // varies the count of futures by more than 50, so a leak needs this many steps to stand out.
    assertNothingGrows(
        44,
        ALL_BUT_DATA,
        () -> {
          for (Instance on : instances) {
            for (Opener opener : OPENERS.values()) {
              opener.open(on).close();
            }
            try (RaftLogMetrics metrics = new RaftLogMetrics(on.logs())) {
              metrics.bindTo(new SimpleMeterRegistry());
            }
          }
          try (RaftLogClient client =
              RaftLogClient.builder()
                  .cluster("shop")
                  .id("job-" + calls.incrementAndGet())
                  .token(TOKEN)
                  .transport(NettyClients.dial(clientAddress))
                  .start()) {
            client.log(LOG).read(0).get();
          }
          ClusterBackup.exportTo(node, OutputStream.nullOutputStream());
        });
  }

  @Test
  void shouldKeepNothingOfDeletedLogs() throws Exception {
    // A client keeps the meters of the last 64 missing logs that it was asked for.
    IntStream.range(0, 64).forEach(i -> instances.get(1).logs().log("missing-" + i));
    ExecutorService tenants = Executors.newFixedThreadPool(36);
    try {
      // The tenants' groups make the listeners' slices move. A slice holds about ten more futures
      // on the client than on the member, so a leak needs this many steps to stand out.
      assertNothingGrows(
          ALL_BUT_DATA,
          36,
          times -> {
            for (Future<Void> tenant :
                tenants.invokeAll(
                    Collections.<Callable<Void>>nCopies(times, this::useAndDeleteALog))) {
              tenant.get();
            }
            poll(List.of());
          });
    } finally {
      tenants.shutdownNow();
    }
  }

  private Void useAndDeleteALog() throws Exception {
    String name = "tenant-" + calls.incrementAndGet();
    node.createLog(name).get();
    List<Feed> feeds = new ArrayList<>();
    for (Instance on : instances) {
      await().atMost(TIMEOUT).until(() -> on.logs().logs().contains(name));
      on.get(RaftLogTemplate.class).append(name, "tea").get();
      database.commit(() -> on.get(RaftLogOutbox.class).add(name, "jam"));
      feeds.add(subscribed(on.logs().log(name).consume("billing", record -> {})));
    }
    String rows = "SELECT n FROM raftlog_outbox WHERE log = ?";
    await().atMost(TIMEOUT).until(() -> database.jdbc.queryForList(rows, name).isEmpty());
    node.deleteLog(name).get();
    feeds.forEach(Feed::close);
    return null;
  }

  private void assertNothingGrows(int n, Predicate<String> classes, Step step) throws Exception {
    assertNothingGrows(
        classes,
        n,
        times -> {
          for (int i = 0; i < times; i++) {
            step.run();
          }
        });
  }

  /** Warms up, and fails if a further 3N steps leave an object for every second step. */
  private void assertNothingGrows(Predicate<String> classes, int n, Steps steps) throws Exception {
    // A count of all classes includes the JDK's, which grow while a young JVM loads classes.
    steps.run(classes.equals(ALL_CLASSES) ? 4 * n : n);
    Census before = settledCensus(classes, n / 2);
    steps.run(3 * n);
    // Some resources are released in the background, such as idle threads and expired leases.
    await()
        .atMost(TIMEOUT)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> Census.take(meters()).growthSince(before, classes, 3L * n / 2), Map::isEmpty);
  }

  /** Takes a census when the background work that the warm-up has started adds no more objects. */
  private Census settledCensus(Predicate<String> classes, int minObjects) throws JMException {
    AtomicReference<Census> last = new AtomicReference<>(Census.take(meters()));
    await()
        .atMost(TIMEOUT)
        .pollInSameThread()
        .pollInterval(Duration.ofSeconds(1))
        .until(
            () -> {
              Census current = Census.take(meters());
              return current.growthSince(last.getAndSet(current), classes, minObjects);
            },
            Map::isEmpty);
    return last.get();
  }

  private int meters() {
    return instances.stream().mapToInt(on -> on.get(MeterRegistry.class).getMeters().size()).sum();
  }

  private void poll(List<Query> queries) throws IllegalAccessException {
    for (Instance on : instances) {
      on.get(MeterRegistry.class)
          .forEachMeter(meter -> meter.measure().forEach(Measurement::getValue));
      on.context().getBeansOfType(HealthIndicator.class).values().forEach(HealthIndicator::health);
    }
    for (Query query : queries) {
      try {
        query.method().invoke(query.target(), query.arguments().toArray());
      } catch (InvocationTargetException e) {
        // Some methods do not apply to this log, or to a client. Their failures must not leak
        // either.
        assertThat(e.getCause()).isInstanceOf(RuntimeException.class);
      }
    }
  }

  /** Returns an instance's beans, and the objects that an application gets from them. */
  private static List<Object> subjectsOf(Instance on) {
    List<Object> subjects = new ArrayList<>(on.context().getBeansOfType(Object.class).values());
    on.logs().logs().forEach(name -> subjects.add(on.logs().log(name)));
    subjects.addAll(on.get(Table.class).elections());
    if (on.logs() instanceof RaftLogNode member) {
      subjects.add(member.members());
      subjects.add(NodeInternals.of(member));
      subjects.add(member.findReplicated("table").orElseThrow());
    }
    return subjects;
  }

  /**
   * Returns the methods of raftlog's public types, and of a node's internals, that can be called on
   * the subjects.
   */
  private static Stream<Method> methodsOf(List<Object> subjects) {
    return subjects.stream()
        .flatMap(
            subject ->
                Stream.concat(
                    Stream.of(subject.getClass()),
                    ClassUtils.getAllInterfacesAsSet(subject).stream()))
        .filter(
            type ->
                type.getName().matches("io\\.raftlog\\.(?!.*internal).*")
                    || type == NodeInternals.class)
        .filter(type -> Modifier.isPublic(type.getModifiers()))
        .flatMap(type -> Stream.of(type.getMethods()))
        .filter(method -> !Modifier.isStatic(method.getModifiers()));
  }

  /** Returns the synchronous methods that have a result, and take nothing or a log's name. */
  private static Stream<Query> queriesOf(List<Object> subjects) {
    return subjects.stream()
        .flatMap(
            subject ->
                methodsOf(List.of(subject))
                    .filter(method -> method.getReturnType() != void.class && !opens(method))
                    .filter(method -> !Future.class.isAssignableFrom(method.getReturnType()))
                    .map(method -> new Query(subject, method, argumentsOf(method)))
                    .filter(
                        query -> query.arguments().size() == query.method().getParameterCount()));
  }

  private static List<Object> argumentsOf(Method method) {
    return List.of(method.getParameterTypes()).equals(List.of(String.class))
        ? List.of(LOG)
        : List.of();
  }

  private static boolean opens(Method method) {
    return AutoCloseable.class.isAssignableFrom(method.getReturnType())
        || (method.getReturnType() == CompletableFuture.class
            && method.getGenericReturnType() instanceof ParameterizedType future
            && future.getActualTypeArguments()[0] instanceof Class<?> result
            && AutoCloseable.class.isAssignableFrom(result));
  }

  private static Feed caughtUp(Feed feed) throws Exception {
    feed.caughtUp().get();
    return feed;
  }

  private static Feed subscribed(ConsumerFeed feed) throws Exception {
    feed.subscribed().get();
    return feed;
  }
}
