package io.raftlog.examples.deploy.alerts;

import static org.awaitility.Awaitility.await;

import io.raftlog.AppendResult;
import io.raftlog.ConsumerFeed;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * Records a cluster's scrapes while a test injects faults, and checks which of the shipped alerts
 * fire. Each test starts with three healthy members and the client {@code web}.
 */
abstract class Scenario {
  static final Message ORDER = Message.ofText("order");

  /** The minutes after which every alert except {@code RaftLogGroupPaused} would have fired. */
  static final int LONG = 25;

  final Cluster cluster = new Cluster();

  /** The log {@code orders} on the client. */
  RaftLog orders;

  private final Recording recording = new Recording();
  private final Map<Integer, List<Alert>> firing = new TreeMap<>();

  @BeforeEach
  void startHealthyCluster() {
    Cluster.MEMBERS.forEach(cluster::startMember);
    orders = cluster.startClient("web").log("orders");
    recordIdle(3, ready(4).and(scrape -> scrape.sum("subscription_consumers", "shipping") == 9));
  }

  @AfterEach
  void stopCluster() {
    cluster.stopAll();
  }

  static Predicate<Scrape> ready(int nodes) {
    return scrape ->
        scrape.sum("node_ready") == nodes && scrape.sum("log_ready", "orders") == nodes;
  }

  /** The state in which {@link Scrape#sum} has the given value. */
  static Predicate<Scrape> total(int value, String name, String... labelValues) {
    return scrape -> scrape.sum(name, labelValues) == value;
  }

  /** The state in which all members report that a group has unhandled records. */
  static Predicate<Scrape> lagging(String group) {
    return scrape ->
        Cluster.MEMBERS.stream()
            .allMatch(id -> scrape.sum("subscription_lag_time_seconds", group, id) > 0);
  }

  /** Returns a scrape that shows a state, and in which the healthy group has caught up. */
  Scrape awaitState(Predicate<Scrape> state) {
    return await()
        .atMost(Duration.ofMinutes(2))
        .dontCatchUncaughtExceptions()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(250))
        .until(cluster::scrape, state.and(Scenario::isSettled).and(Scenario::hasNoStarvedLeader));
  }

  /** A passing lag must not be recorded, because stretching would turn it into a stuck group. */
  private static boolean isSettled(Scrape scrape) {
    return Cluster.MEMBERS.stream()
        .filter(id -> scrape.sum("log_ready", "orders", id) == 1)
        .allMatch(
            id ->
                scrape.sum("subscription_lag", "shipping", id) == 0
                    && scrape.sum("subscription_blocked", "shipping", id) == 0);
  }

  /** A busy moment of the test's machine would likewise become a lasting lack of CPU time. */
  private static boolean hasNoStarvedLeader(Scrape scrape) {
    return Cluster.MEMBERS.stream()
        .allMatch(id -> scrape.sum("leader", id) == 0 || scrape.sum("node_loop_starved", id) < 0.2);
  }

  /** Waits for a state, and records it as lasting for some minutes without any calls. */
  void recordIdle(int minutes, Predicate<Scrape> state) {
    Scrape scrape = awaitState(state);
    recording.stretch(scrape, scrape, minutes);
  }

  /** Waits for a state, and records it as lasting for some minutes while all nodes append. */
  void recordBusy(int minutes, Predicate<Scrape> state) {
    recordWork(minutes, state, this::appendEverywhere, state);
  }

  /** Records the work between two states as taking some minutes. */
  void recordWork(int minutes, Predicate<Scrape> before, Runnable work, Predicate<Scrape> after) {
    Scrape first = awaitState(before.and(Scenario::hasNoPassingAge));
    work.run();
    recording.stretch(first, awaitState(after.and(last -> areAgesRefreshed(first, last))), minutes);
  }

  private static boolean hasNoPassingAge(Scrape scrape) {
    return Cluster.MEMBERS.stream()
        .allMatch(
            id ->
                scrape.sum("subscription_lag", "shipping", id) > 0
                    || scrape.sum("subscription_lag_time_seconds", "shipping", id) == 0);
  }

  /** Ages are measured only periodically, and the recording needs to see their direction. */
  private static boolean areAgesRefreshed(Scrape first, Scrape last) {
    return first.samples().entrySet().stream()
        .filter(sample -> sample.getKey().isAge() && sample.getValue() > 0)
        .filter(sample -> last.sum("log_ready", "orders", sample.getKey().node()) == 1)
        .noneMatch(sample -> sample.getValue().equals(last.samples().get(sample.getKey())));
  }

  /** Appends on every node, and waits until each append has succeeded or failed. */
  void appendEverywhere() {
    cluster.orders().stream()
        .map(log -> append(log).exceptionally(failure -> null))
        .toList()
        .forEach(CompletableFuture::join);
  }

  static CompletableFuture<AppendResult> append(RaftLog log) {
    return log.append(UUID.randomUUID().toString(), 0, ORDER);
  }

  /** Creates a consumer group, and stops its only consumer. */
  void abandonGroup(String name) {
    try (ConsumerFeed feed = orders.consume(name, record -> {})) {
      feed.subscribed().join();
    }
  }

  /** Notes that exactly these alerts must be firing at the current end of the recording. */
  void expectNow(Alert... alerts) {
    firing.put(recording.lastMinute(), List.of(alerts));
  }

  /**
   * Asserts for each {@link Deployment} that exactly these alerts are firing at the end, and that
   * no other alert has ever fired, apart from those given to {@link #expectNow}.
   */
  void assertAlerts(Alert... alerts) throws IOException, InterruptedException {
    expectNow(alerts);
    Promtool promtool = new Promtool();
    addSeries(promtool, recording, Deployment.AFFECTED);
    addSeries(promtool, recording.withoutEvents(), Deployment.HEALTHY);
    firing.forEach(
        (minute, expected) -> promtool.expectFiring(minute, labelsOf(expected.stream())));
    promtool.expectFired(
        recording.lastMinute(),
        labelsOf(firing.values().stream().flatMap(List::stream).distinct()));
    promtool.run();
  }

  private static void addSeries(Promtool promtool, Recording source, List<Deployment> deployments)
      throws IOException {
    String rules = Files.readString(Promtool.SHIPPED_RULES);
    source
        .values()
        .forEach(
            (series, values) -> {
              if (rules.contains(series.name())) {
                deployments.forEach(deployment -> promtool.add(deployment.nameOf(series), values));
              }
            });
  }

  private static List<String> labelsOf(Stream<Alert> alerts) {
    return alerts
        .flatMap(alert -> Deployment.AFFECTED.stream().map(each -> each.labelsOf(alert)))
        .toList();
  }
}
