package io.raftlog;

import static io.raftlog.TestCluster.LOG;
import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.fast;
import static io.raftlog.TestCluster.get;
import static java.util.Arrays.stream;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.handles.NodeLog;
import io.raftlog.internal.handles.ReplicaBackend;
import io.raftlog.internal.shared.LogOption;
import io.raftlog.internal.support.threads.ErrorOutput;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the warnings about options that are set, but that a log does not use. */
@Isolated("replaces System.err")
@Tag("slow")
class IgnoredOptionsTest {
  private static final Retention WEEK = Retention.ofAge(Duration.ofDays(7));
  private static final Retention MONTH = Retention.ofAge(Duration.ofDays(30));

  private static final int NEVER_DAYS = 36_500;

  private final ErrorOutput output = new ErrorOutput();
  private TestCluster cluster = TestCluster.of(1, TestCluster.FAST);

  @AfterEach
  void close() {
    cluster.close();
    output.close();
  }

  @Test
  void shouldWarnOnceOfAStoredRetentionUntilItIsChanged() {
    get(restart("n1", fast()).changeRetention(MONTH));

    RaftLog log = restart("n1", fast().retention(WEEK));
    assertThat(warnings())
        .singleElement()
        .asString()
        .contains(
            "log=orders ignores retention=" + WEEK, "uses " + MONTH, "raftlog retention orders");

    get(log.changeRetention(WEEK));
    restart("n1", fast().retention(WEEK));
    assertThat(warnings()).hasSize(1);
  }

  @Test
  void shouldTellAnExplicitForeverFromTheDefault() {
    get(restart("n1", fast()).changeRetention(WEEK.withMaxBytes(1 << 20)));

    restart("n1", fast());
    assertThat(warnings()).isEmpty();

    restart("n1", fast().retention(Retention.FOREVER));
    assertThat(warnings()).singleElement().asString().contains("retention=Retention.FOREVER,");
  }

  @Test
  void shouldNotWarnOfARetentionWithTheSameEffect() {
    get(restart("n1", fast()).changeRetention(Retention.FOREVER.withHeldBytes(1)));

    restart("n1", fast().retention(Retention.FOREVER));

    assertThat(warnings()).isEmpty();
  }

  @Test
  void shouldWarnOnlyOfLoweredProducerLimitsIfAllOptionsOfAStaticLogChange() {
    restart("n1", fast());

    restart("n1", allChanged());

    assertThat(warnings())
        .satisfiesExactly(
            line -> assertThat(line).contains("maxProducers=50", "uses 10000"),
            line ->
                assertThat(line)
                    .contains("producerExpiry=PT72H", "uses PT876000H", "only be raised"));
  }

  @Test
  void shouldRaiseTheProducerLimitsPermanentlyAndTheExpiryToItsDefault() {
    restart("n1", fast().maxProducers(2).producerExpiry(Duration.ofDays(1)));
    RaftLog unset = restart("n1", fast());
    await().atMost(SOON).until(() -> settingsOf(unset).equals(settings(2, NEVER_DAYS)));

    RaftLog raised = restart("n1", fast().maxProducers(20));
    await().atMost(SOON).until(() -> settingsOf(raised).equals(settings(20, NEVER_DAYS)));

    RaftLog log = restart("n1", fast());
    for (int i = 0; i < 5; i++) {
      get(log.append("p" + i, 0, bytes("x")));
    }
    assertThat(get(log.append("p0", 0, bytes("x"))).outcome())
        .isEqualTo(AppendResult.Outcome.DUPLICATE);
    assertThat(warnings()).isEmpty();
  }

  @Test
  void shouldRaiseTheProducerLimitsOfACreatedLogOnAFollowerBeforeCompleting() {
    cluster.close();
    cluster = TestCluster.started(3, TestCluster.CALM);
    LogOptions.Builder options =
        TestCluster.calm().maxProducers(2).producerExpiry(Duration.ofDays(7));
    NodeId leader = create("mails", options).status().leader().orElseThrow();
    RaftLogNode follower = cluster.node(leader.value().equals("n1") ? "n2" : "n1");

    RaftLog log = get(follower.createLog("mails", LogOptions.builder().maxProducers(20).build()));
    assertThat(settingsOf(log)).isEqualTo(settings(20, 7));

    get(
        follower.createLog(
            "mails", LogOptions.builder().producerExpiry(Duration.ofDays(30)).build()));
    assertThat(settingsOf(log)).isEqualTo(settings(20, 30));
    assertThat(warnings()).isEmpty();
  }

  private static LogSettings settings(int maxProducers, int expiryDays) {
    return new LogSettings(maxProducers, Duration.ofDays(expiryDays).toNanos());
  }

  private static LogSettings settingsOf(RaftLog log) {
    return ((ReplicaBackend) ((NodeLog) log).backend()).settings();
  }

  @Test
  void shouldApplyNewProducerLimitsButKeepAStoredRetentionAfterARestore(@TempDir Path folder)
      throws IOException {
    get(restart("n1", fast()).changeRetention(Retention.FOREVER));
    ClusterBackup.export(cluster.node("n1"), folder.resolve("backup"));
    cluster.stop("n1");
    cluster.wipe("n1");
    ClusterBackup.restore(cluster.disk("n1").storage(), "test", "n1", folder.resolve("backup"));

    restart("n1", allChanged());

    assertThat(warnings()).singleElement().asString().contains("ignores retention=" + MONTH);
  }

  @Test
  void shouldCompareWithTheLeadersValuesOnAnEmptyOrOutdatedDisk() {
    cluster.close();
    cluster = TestCluster.started(3);
    get(cluster.log("n1").changeRetention(WEEK));
    get(cluster.log("n3").endOffset(Consistency.LINEARIZABLE));
    cluster.stop("n3");
    get(cluster.log("n1").changeRetention(MONTH));

    restart("n3", fast().retention(MONTH));
    assertThat(warnings()).isEmpty();

    cluster.stop("n3");
    cluster.wipe("n3");
    restart("n3", fast().retention(WEEK).maxProducers(50));
    assertThat(warnings())
        .satisfiesExactly(
            line -> assertThat(line).contains("node=n3", "retention=" + WEEK, "uses " + MONTH),
            line -> assertThat(line).contains("node=n3", "maxProducers=50"));
  }

  @Test
  void shouldWarnOnceOfEachOptionThatCreateLogPassesForACreatedLog() {
    restart("n1", fast());
    create("mails", fast().compression(Compression.AUTO));
    create("mails", fast().compression(Compression.AUTO));
    create("mails", LogOptions.builder());
    assertThat(warnings()).isEmpty();

    create("mails", allChanged());
    create("mails", allChanged());

    assertWarnsOfEveryOption();
  }

  @Test
  void shouldWarnOnceOfEachOptionThatCreateLogPassesForAStaticLog() {
    restart("n1", fast());
    create(LOG, fast());
    create(LOG, LogOptions.builder());
    assertThat(warnings()).isEmpty();

    create(LOG, allChanged());
    create(LOG, allChanged());

    assertWarnsOfEveryOption();
    assertThat(warnings().get(0)).contains("set the option in the builder");
  }

  @Test
  void shouldCompareCreateLogWithTheChangedRetention() {
    restart("n1", fast());
    get(create("mails", fast().retention(WEEK)).changeRetention(MONTH));

    create("mails", fast().retention(MONTH));
    assertThat(warnings()).isEmpty();

    create("mails", fast().retention(WEEK));
    assertThat(warnings()).singleElement().asString().contains("uses " + MONTH);
  }

  /** Also fails if the builder gains an option that {@link LogOption} lacks. */
  private void assertWarnsOfEveryOption() {
    assertThat(warnings())
        .allMatch(line -> line.contains("passed to createLog"))
        .map(line -> line.replaceFirst(".* ignores (\\w+)=.*", "$1"))
        .containsExactlyInAnyOrderElementsOf(
            stream(LogOptions.Builder.class.getMethods())
                .filter(method -> method.getReturnType() == LogOptions.Builder.class)
                .map(Method::getName)
                .toList());
  }

  private static LogOptions.Builder allChanged() {
    return LogOptions.builder()
        .electionTimeout(Duration.ofMillis(400))
        .heartbeatInterval(Duration.ofMillis(40))
        .appendTimeout(Duration.ofSeconds(40))
        .maxPayloadBytes(4_000)
        .maxBatchBytes(40_000)
        .maxInFlightBytes(400_000)
        .maxInFlightAppends(40)
        .maxWaitingReads(40)
        .cacheBytes(40_000)
        .retention(MONTH)
        .compression(Compression.OFF)
        .maxProducers(50)
        .producerExpiry(Duration.ofDays(3));
  }

  private RaftLog restart(String id, LogOptions.Builder options) {
    if (cluster.running().contains(id)) {
      cluster.stop(id);
    }
    return caughtUp(
        cluster.put(id, cluster.builder(id).log(LOG, options.build()).start()).log(LOG));
  }

  private RaftLog create(String name, LogOptions.Builder options) {
    return caughtUp(get(cluster.node("n1").createLog(name, options.build())));
  }

  /** Waits for a round of the event loop in which the replica has compared its options. */
  private static RaftLog caughtUp(RaftLog log) {
    await().atMost(SOON).pollDelay(Duration.ZERO).until(() -> log.status().isReady());
    get(log.append(UUID.randomUUID().toString(), 0, bytes("x")));
    return log;
  }

  private List<String> warnings() {
    return output.text().lines().filter(line -> line.contains(" ignores ")).toList();
  }
}
