package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.ServedCluster.LOG;
import static io.raftlog.ServedCluster.thrownBy;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ClientRights.Action;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which dead-letter logs keep their pending dead letters with a replay bookmark. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class PendingDeadLettersTest {
  private static final String BOOKMARK = "replay/orders/billing";
  private static final String IDLE_BOOKMARK = "replay/orders/mails";
  private static final int RECORDS = 4;
  private static final ConsumeHandler<LogRecord> FAILING =
      record -> {
        throw new IOException();
      };
  private static final ClientRights BILLING =
      ClientRights.of("billing")
          .allow(Action.READ, "*")
          .allow(Action.SUBSCRIBE, LOG, "billing")
          .allow(Action.APPEND, "failed", "billing-*");

  private final ServedCluster cluster = new ServedCluster(TestCluster.calm().build());
  private final RaftLogNode node = cluster.node("n1");

  @AfterEach
  void close() {
    cluster.close();
  }

  private RaftLog deadLetterLog(Retention retention) {
    return get(node.createLog("failed", TestCluster.fast().retention(retention).build()));
  }

  private RaftLogs client(ClientRights rights) {
    cluster.rights.put("billing", rights);
    return cluster.client("c1", "billing", "n1");
  }

  /** Returns when every record is in the dead-letter log, and no move is in progress. */
  private void failAllRecords(RaftLogs instance, RaftLog failed) {
    failAllRecords(instance, node.log(LOG), failed);
  }

  private static void failAllRecords(RaftLogs instance, RaftLog source, RaftLog failed) {
    ConsumeOptions options =
        ConsumeOptions.DEFAULT.withSlices(2).withAttempts(1).withDeadLetters("failed");
    long endOffset = failed.status().endOffset() + RECORDS;
    get(instance.log(source.id()).consume("billing", options, FAILING).subscribed());
    IntStream.range(0, RECORDS).forEach(i -> get(source.append("shop", i, new byte[1])));
    soon(
        () ->
            failed.status().endOffset() == endOffset
                && names(failed).stream().noneMatch(name -> name.startsWith("dead-letters")));
  }

  private static List<String> names(RaftLog log) {
    return log.subscriptions().stream().map(SubscriptionStatus::name).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldTrimOnlyTheDeadLettersThatTheBookmarkHasPassed(boolean isClient) {
    RaftLog failed = deadLetterLog(Retention.NEEDED);

    failAllRecords(isClient ? client(BILLING) : node, failed);

    soon(() -> names(failed).contains(BOOKMARK));
    assertThat(failed.subscriptions())
        .containsExactly(new SubscriptionStatus(BOOKMARK, 0, RECORDS));
    get(get(failed.subscription(BOOKMARK)).commit(RECORDS));
    soon(() -> failed.status().startOffset() == RECORDS);
  }

  static Stream<Retention> explicitRetentions() {
    return Stream.of(
        Retention.FOREVER, Retention.ofAge(Duration.ofDays(1)), Retention.ofMinBytes(1 << 20));
  }

  static Stream<Retention> expiringRetentions() {
    return Stream.of(
        Retention.ofAge(Duration.ofMillis(1)),
        Retention.ofAge(Duration.ofMillis(1)).withHeldBytes(0),
        Retention.ofMinBytes(1));
  }

  @ParameterizedTest
  @MethodSource("expiringRetentions")
  void shouldExpireConsumedDeadLettersWithoutCreatingABookmark(Retention retention) {
    RaftLog failed = deadLetterLog(retention);
    get(failed.subscription(IDLE_BOOKMARK)).close();
    Subscription retries = get(failed.subscription("retries"));

    failAllRecords(node, failed);
    get(retries.commit(RECORDS));

    soon(() -> failed.status().startOffset() == RECORDS);
    assertThat(failed.subscriptions())
        .containsExactly(
            new SubscriptionStatus(IDLE_BOOKMARK, RECORDS, 0),
            new SubscriptionStatus("retries", RECORDS, 0));
  }

  static Stream<Retention> shortRetentions() {
    return Stream.of(Retention.ofAge(Duration.ofMillis(1)), Retention.ofMinBytes(1));
  }

  @ParameterizedTest
  @MethodSource("shortRetentions")
  void shouldKeepExpiredDeadLettersThatNoGroupConsumesUntilTheyAreReplayed(Retention retention) {
    RaftLog failed = withFirstRecord(deadLetterLog(retention));

    failAllRecords(node, failed);

    soon(() -> names(failed).contains(BOOKMARK));
    assertAllKept(failed);
    get(get(failed.subscription(BOOKMARK)).commit(1 + RECORDS));
    soon(() -> failed.status().startOffset() == 1 + RECORDS);
  }

  @ParameterizedTest
  @ValueSource(strings = {BOOKMARK, "replay/@1/orders/billing"})
  void shouldExpireConsumedDeadLettersAfterAReplay(String progress) {
    RaftLog failed = deadLetterLog(Retention.FOREVER);
    failAllRecords(node, failed);
    get(get(failed.subscription("retries")).commit(RECORDS));
    get(get(failed.subscription(progress)).commit(1));

    get(failed.changeRetention(Retention.ofAge(Duration.ofMillis(1))));

    soon(() -> failed.status().startOffset() == RECORDS);
    assertThat(failed.subscriptions())
        .containsExactly(
            new SubscriptionStatus(BOOKMARK, RECORDS, 0),
            new SubscriptionStatus("retries", RECORDS, 0));
  }

  @Test
  void shouldKeepDeadLettersThatAnAlertingGroupHasCommitted() {
    RaftLog failed = deadLetterLog(Retention.NEEDED);
    Subscription alerts = get(failed.subscription("alerts"));
    failAllRecords(node, withFirstRecord(failed));

    get(alerts.commit(1 + RECORDS));

    assertAllKept(failed);
  }

  static Stream<Retention> lossyRetentions() {
    return Stream.of(
        Retention.FOREVER,
        Retention.ofMaxBytes(1),
        Retention.ofAge(Duration.ofDays(1)).withMaxBytes(1),
        Retention.ofAge(Duration.ofMillis(1)).withHeldBytes(0),
        Retention.NEEDED.withHeldBytes(0));
  }

  @ParameterizedTest
  @MethodSource("lossyRetentions")
  void shouldLeaveOnlyTheBookmarkOfALossBeforeTheStart(Retention retention) {
    RaftLog failed = withFirstRecord(deadLetterLog(Retention.FOREVER));
    get(failed.subscription(IDLE_BOOKMARK)).close();
    failAllRecords(node, failed);

    if (retention.equals(Retention.FOREVER)) {
      get(failed.trimBefore(1 + RECORDS));
    } else {
      get(failed.changeRetention(retention));
    }

    soon(() -> failed.status().startOffset() == 1 + RECORDS);
    assertThat(failed.subscriptions())
        .containsExactly(
            new SubscriptionStatus(BOOKMARK, 1, RECORDS),
            new SubscriptionStatus(IDLE_BOOKMARK, 1 + RECORDS, 0));
  }

  @ParameterizedTest
  @MethodSource("explicitRetentions")
  void shouldReportATrimOfDeadLettersThatHaveNotExpired(Retention retention) {
    RaftLog failed = deadLetterLog(retention);
    failAllRecords(node, failed);
    assertThat(names(failed)).isEmpty();

    get(failed.trimBefore(RECORDS));

    assertThat(failed.subscriptions())
        .containsExactly(new SubscriptionStatus(BOOKMARK, 0, RECORDS));
  }

  @Test
  void shouldNotMoveTheBookmarkDuringAReplay() {
    RaftLog failed = withFirstRecord(deadLetterLog(Retention.FOREVER));
    failAllRecords(node, failed);
    Subscription window = get(failed.subscription("replay-end/orders/billing"));
    get(failed.subscription(BOOKMARK)).close();
    get(failed.subscription(IDLE_BOOKMARK)).close();

    get(failed.changeRetention(Retention.NEEDED));

    soon(
        () ->
            failed.subscriptions().contains(new SubscriptionStatus(IDLE_BOOKMARK, 1 + RECORDS, 0)));
    assertThat(failed.subscriptions()).contains(new SubscriptionStatus(BOOKMARK, 0, 1 + RECORDS));
    get(window.remove());
    assertAllKept(failed);
  }

  @Test
  void shouldKeepDeadLettersWithoutABookmarkAtTheLimitOfSubscriptions() {
    RaftLog failed = withFirstRecord(deadLetterLog(Retention.FOREVER));
    failAllRecords(node, failed);
    IntStream.range(0, 500)
        .mapToObj(
            i -> failed.subscription("reader-" + i, StartAt.latest(), SubscribeOptions.DEFAULT))
        .toList()
        .forEach(claim -> get(claim).close());

    get(failed.changeRetention(Retention.NEEDED));

    assertAllKept(failed);
    assertThat(names(failed)).doesNotContain(BOOKMARK);
  }

  @Test
  void shouldNotFenceARunningReplay() {
    RaftLog failed = deadLetterLog(Retention.NEEDED);
    Subscription replay = get(failed.subscription(BOOKMARK));

    failAllRecords(client(BILLING), failed);

    get(replay.commit(1));
    assertThat(failed.subscriptions()).extracting(SubscriptionStatus::position).containsExactly(1L);
  }

  /**
   * Checks that the leader trims up to the pending dead letters and no further. The trim of the
   * record before them shows that the leader has evaluated the retention.
   */
  private static void assertAllKept(RaftLog failed) {
    soon(() -> failed.status().startOffset() > 0);
    assertThat(failed.status().startOffset()).isEqualTo(1);
  }

  /** Returns the log after appending an ordinary record, which nothing retains. */
  private static RaftLog withFirstRecord(RaftLog failed) {
    get(failed.append("other", 0, new byte[1]));
    return failed;
  }

  @ParameterizedTest
  @MethodSource("explicitRetentions")
  void shouldKeepEarlierDeadLettersWhenTheRetentionChanges(Retention before) {
    RaftLog failed = withFirstRecord(deadLetterLog(before));
    failAllRecords(node, failed);

    get(failed.changeRetention(Retention.NEEDED));

    assertAllKept(failed);
    get(get(failed.subscription(BOOKMARK)).commit(1 + RECORDS));
    soon(() -> failed.status().startOffset() == 1 + RECORDS);
  }

  @ParameterizedTest
  @ValueSource(strings = {LOG, "not-the-source"})
  void shouldKeepEarlierDeadLettersAfterARestartWithAnotherRetention(String configuredLog) {
    MemoryStorage storage = new MemoryStorage();
    try (RaftLogNode before = startAlone(storage, LOG, Retention.FOREVER)) {
      failAllRecords(before, before.log(LOG), withFirstRecord(before.log("failed")));
    }

    try (RaftLogNode after = startAlone(storage, configuredLog, Retention.NEEDED)) {
      assertAllKept(after.log("failed"));
    }
  }

  @Test
  void shouldTrimTheDeadLettersOfADeletedLog() {
    RaftLog failed = withFirstRecord(deadLetterLog(Retention.FOREVER));
    failAllRecords(node, get(node.createLog("temporary", TestCluster.FAST)), failed);
    get(failed.changeRetention(Retention.NEEDED));
    assertAllKept(failed);

    get(failed.subscription("replay-end/temporary/billing")).close();
    get(node.deleteLog("temporary"));

    soon(() -> failed.status().startOffset() == 1 + RECORDS);
    soon(() -> failed.subscriptions().isEmpty());
  }

  @Test
  void shouldKeepTheBookmarkOfADeletedLogUntilItsLastDeadLetterIsTrimmed() {
    RaftLog failed = withFirstRecord(deadLetterLog(Retention.FOREVER));
    failAllRecords(node, get(node.createLog("temporary", TestCluster.FAST)), failed);
    get(failed.trimBefore(1));
    get(node.deleteLog("temporary"));
    get(failed.trimBefore(RECORDS));
    assertThat(failed.subscriptions()).anyMatch(each -> DeadLetter.isReplayBookmark(each.name()));

    get(failed.trimBefore(1 + RECORDS));

    soon(() -> failed.subscriptions().isEmpty());
  }

  private static RaftLogNode startAlone(MemoryStorage storage, String logId, Retention retention) {
    return RaftLogNode.builder("alone")
        .cluster("shop")
        .member("alone", "in-memory")
        .transport(new MemoryNetwork().transport())
        .storage(storage)
        .log(logId)
        .log("failed", LogOptions.builder().retention(retention).build())
        .start();
  }

  @ParameterizedTest
  @ValueSource(strings = {"retry", BOOKMARK})
  void shouldKeepDeadLettersWhenTheOnlySubscriptionIsRemoved(String name) {
    RaftLog failed = deadLetterLog(Retention.NEEDED);
    get(failed.subscription(name)).close();
    failAllRecords(node, withFirstRecord(failed));

    get(failed.removeSubscription(name));

    assertAllKept(failed);
  }

  @Test
  void shouldWriteAndKeepDeadLettersWithAQuotaOfOneSubscription() {
    RaftLog failed = deadLetterLog(Retention.NEEDED);
    withFirstRecord(failed);
    ConsumeOptions options = ConsumeOptions.DEFAULT.withAttempts(1).withDeadLetters("failed");
    get(node.log(LOG).append("shop", 0, new byte[1]));

    // The retention hold uses up the quota.
    ConsumerFeed feed =
        client(BILLING.withMaxSubscriptions(1)).log(LOG).consume("billing", options, FAILING);

    soon(() -> feed.status().deadLetters() == 1);
    soon(() -> names(failed).contains(BOOKMARK));
    assertAllKept(failed);
    get(node.log(LOG).append("shop", 1, new byte[1]));
    soon(() -> feed.status().deadLetters() == 2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"replay/orders/mails", "replay/@0/orders/billing", "replay-end/orders/billing"})
  void shouldAllowAClientOnlyTheBookmarkOfItsOwnGroup(String name) {
    deadLetterLog(Retention.NEEDED);
    RaftLogs client = client(BILLING);

    get(client.log("failed").subscription(BOOKMARK)).close();
    assertThat(thrownBy(client.log("failed").subscription(name)))
        .isInstanceOf(AccessRefusedException.class);
    assertThat(thrownBy(client.log(LOG).subscription(BOOKMARK)))
        .isInstanceOf(AccessRefusedException.class);
  }
}
