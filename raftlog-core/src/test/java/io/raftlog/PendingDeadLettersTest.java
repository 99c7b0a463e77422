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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which dead-letter logs keep their pending dead letters with a replay bookmark. */
@Execution(ExecutionMode.CONCURRENT)
class PendingDeadLettersTest {
  private static final String BOOKMARK = "replay/orders/billing";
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

    assertThat(failed.subscriptions())
        .containsExactly(new SubscriptionStatus(BOOKMARK, 0, RECORDS));
    get(get(failed.subscription(BOOKMARK)).commit(RECORDS));
    soon(() -> failed.status().startOffset() == RECORDS);
  }

  static Stream<Retention> explicitRetentions() {
    return Stream.of(
        Retention.FOREVER, Retention.ofAge(Duration.ofDays(1)), Retention.ofMinBytes(1 << 20));
  }

  @ParameterizedTest
  @MethodSource("explicitRetentions")
  void shouldLeaveALogWithAnAgeOrAMinimumSizeToItsRetention(Retention retention) {
    RaftLog failed = deadLetterLog(retention);

    failAllRecords(client(BILLING), failed);

    assertThat(names(failed)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldLeaveALogWithAGroupOfItsOwnToThatGroup(boolean isClient) {
    RaftLog failed = deadLetterLog(Retention.NEEDED);
    get(failed.subscription("retry")).close();

    failAllRecords(isClient ? client(BILLING) : node, failed);

    assertThat(names(failed)).containsExactly("retry");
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

    get(node.deleteLog("temporary"));

    soon(() -> failed.status().startOffset() == 1 + RECORDS);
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
  void shouldWriteAndKeepDeadLettersEvenIfAQuotaRejectsTheBookmark() {
    RaftLog failed = deadLetterLog(Retention.NEEDED);
    Subscription other = get(failed.subscription("replay/orders/mails"));
    withFirstRecord(failed);
    ConsumeOptions options = ConsumeOptions.DEFAULT.withAttempts(1).withDeadLetters("failed");
    get(node.log(LOG).append("shop", 0, new byte[1]));

    // The retention hold uses up the quota.
    ConsumerFeed feed =
        client(BILLING.withMaxSubscriptions(1)).log(LOG).consume("billing", options, FAILING);

    soon(() -> feed.status().deadLetters() == 1);
    assertThat(names(failed)).doesNotContain(BOOKMARK);
    get(other.commit(2));
    assertAllKept(failed);

    // A bookmark that a replay has created leaves the quota to the retention hold.
    get(failed.subscription(BOOKMARK)).close();
    get(node.log(LOG).append("shop", 1, new byte[1]));
    soon(() -> feed.status().deadLetters() == 2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"replay/orders/mails", "replay/@0/orders/billing", "replay-end/orders/billing"})
  void shouldAllowAClientOnlyTheBookmarkOfItsOwnGroup(String name) {
    deadLetterLog(Retention.NEEDED);
    RaftLogs client = client(BILLING);

    assertThat(thrownBy(client.log("failed").subscription(name)))
        .isInstanceOf(AccessRefusedException.class);
    assertThat(thrownBy(client.log(LOG).subscription(BOOKMARK)))
        .isInstanceOf(AccessRefusedException.class);
  }
}
