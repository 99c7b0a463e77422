package io.raftlog;

import static io.raftlog.TestCluster.get;
import static io.raftlog.TrimmedCluster.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.format.entry.RunKind;
import io.raftlog.internal.handles.NodeLog;
import io.raftlog.internal.handles.ReplicaBackend;
import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.internal.shared.ReplicaNotice;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which records a log keeps if its retentions disagree, or would break its readers. */
@Tag("slow")
class RetentionRulesContractTest {
  private static final String LOG = "orders";
  private static final String CLOCK = "clock";
  private static final Retention SHORT = Retention.ofAge(Duration.ofMillis(1));
  private static final Retention MONTH = Retention.ofAge(Duration.ofDays(30));

  private TestCluster cluster = TestCluster.of(1, TestCluster.FAST);
  private boolean isIndexed = true;

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldKeepDecisionsUnderAnyRetentionUntilTheLogIsTrimmedManually() throws Exception {
    RaftLog log = restart("n1", SHORT.withMaxBytes(1));

    decide("first");
    decide("second");
    letRetentionRun("n1");

    assertThat(log.status().startOffset()).isZero();
    assertThat(log.retention()).isEqualTo(Retention.FOREVER);
    assertThat(log.subscriptions()).isEmpty();
    get(log.trimBefore(1));
    until(() -> log.status().startOffset() == 2);
  }

  @Test
  void shouldRejectAStoredRetentionForADecidersLog() throws Exception {
    RaftLog log = restart("n1", null);
    decide("first");

    assertRejected(log, MONTH, "a decider's events");
    assertRejected(log, Retention.ofMaxBytes(1L << 40), "a decider's events");
    get(log.changeRetention(Retention.FOREVER));
  }

  @Test
  void shouldRecognizeUnmarkedDecisionsWithoutAKeyIndex() {
    isIndexed = false;
    appendUnmarkedDecision(restart("n1", null));

    RaftLog log = restart("n1", SHORT);

    until(() -> log.retention().equals(Retention.FOREVER) || log.status().startOffset() > 0);
    assertThat(log.status().startOffset()).isZero();
  }

  @Test
  void shouldMarkExistingDecisionsWhileIndexingThem() {
    isIndexed = false;
    appendUnmarkedDecision(restart("n1", null));
    isIndexed = true;

    RaftLog log = restart("n1", MONTH);

    until(() -> log.retention().equals(Retention.FOREVER));
  }

  @Test
  void shouldTrimPlainEventsAndCopiesOfDecisions() {
    RaftLog log = restart("n1", SHORT);

    get(cluster.node("n1").events(LOG).append("a", 0, List.of(Message.ofText("event"))));
    append(log, decision());

    until(() -> log.status().startOffset() == 2);
  }

  @Test
  void shouldKeepWhatTheOptionsKeepUpToAStoredMaximumSize() {
    get(restart("n1", null).changeRetention(SHORT));
    RaftLog log = restart("n1", MONTH);

    append(log);
    letRetentionRun("n1");

    assertThat(log.status().startOffset()).isZero();
    assertThat(log.retention()).isEqualTo(MONTH);
    get(log.changeRetention(SHORT.withMaxBytes(1)));
    until(() -> log.status().startOffset() == 1);
  }

  @Test
  void shouldRejectAStoredRetentionThatKeepsLessThanTheOptions() {
    RaftLog log = restart("n1", MONTH.withMinBytes(100));

    assertRejected(log, SHORT.withMinBytes(100), "member n1 is configured to keep more");
    assertRejected(log, MONTH, "member n1 is configured to keep more");
    assertRejected(log, MONTH.withMinBytes(100).withHeldBytes(1), "configured to keep more");
    get(log.changeRetention(MONTH.withMinBytes(200)));
  }

  @Test
  void shouldKeepWhatAFollowerKeepsUntilItsOptionIsShortened() {
    cluster.close();
    cluster = TestCluster.of(3, TestCluster.FAST);
    start("n1", SHORT);
    start("n2", SHORT);
    start("n3", MONTH);
    RaftLog log = cluster.log("n1");
    lead("n1", LOG);
    until(() -> log.retention().equals(MONTH));

    append(log);
    letRetentionRun("n1");

    assertThat(log.status().startOffset()).isZero();
    assertThat(notices("n1"))
        .singleElement()
        .asString()
        .contains("because n3 keeps " + MONTH + ".");
    restart("n3", SHORT);
    until(() -> log.status().startOffset() == 1);
    assertThat(notices("n1")).isEmpty();
  }

  @Test
  void shouldKeepEverythingForAVoterWithTheDefaultUntilARetentionIsStored() {
    cluster.close();
    cluster = TestCluster.of(3, TestCluster.FAST);
    start("n1", SHORT);
    start("n2", SHORT);
    start("n3", null);
    RaftLog log = cluster.log("n1");
    lead("n1", LOG);
    until(() -> log.retention().equals(Retention.FOREVER));

    append(log);
    letRetentionRun("n1");

    assertThat(log.status().startOffset()).isZero();
    assertThat(notices("n1"))
        .singleElement()
        .asString()
        .contains("because n3 keeps everything by default.");
    get(log.changeRetention(SHORT));
    until(() -> log.status().startOffset() == 1);
    assertThat(notices("n1")).isEmpty();
  }

  @Test
  void shouldNotKeepRecordsForAVoterThatDoesNotDeclareTheLog() {
    cluster.close();
    cluster = TestCluster.of(3, TestCluster.FAST);
    start("n1", SHORT);
    start("n2", SHORT);
    cluster.put("n3", cluster.builder("n3").log(CLOCK, options(SHORT)).start());
    RaftLog log = cluster.log("n1");

    long offset = append(log);

    until(() -> log.status().startOffset() > offset);
  }

  private List<String> notices(String id) {
    return NodeInternals.of(cluster.node(id)).notices().stream()
        .filter(notice -> notice.kind() == ReplicaNotice.Kind.UNTRIMMED)
        .map(ReplicaNotice::text)
        .toList();
  }

  @Test
  void shouldLengthenTheRetentionOfACreatedLogAndKeepItsMaximumSize() {
    restart("n1", null);
    get(create(SHORT).changeRetention(SHORT.withMaxBytes(1 << 20)));

    assertThat(create(MONTH).retention()).isEqualTo(MONTH.withMaxBytes(1 << 20));
    assertThat(create(SHORT).retention()).isEqualTo(MONTH.withMaxBytes(1 << 20));
  }

  @Test
  void shouldNotTurnAnAgeAndAMaximumSizeIntoNoLimit() {
    restart("n1", null);
    create(MONTH);

    assertThat(create(Retention.ofMaxBytes(1 << 20)).retention())
        .isEqualTo(MONTH.withMinBytes(1 << 20));
  }

  @Test
  void shouldLengthenTheStoredRetentionOfADeclaredLog() {
    get(restart("n1", null).changeRetention(SHORT));

    assertThat(get(cluster.node("n1").createLog(LOG, options(MONTH))).retention()).isEqualTo(MONTH);
  }

  @Test
  void shouldKeepTheLongestOfConcurrentlyRequestedRetentions() {
    restart("n1", null);
    RaftLog log = create(SHORT);

    Stream.of(MONTH, SHORT.withMinBytes(100), Retention.ofAge(Duration.ofDays(1)))
        .map(retention -> cluster.node("n1").createLog("created", options(retention)))
        .toList()
        .forEach(CompletableFuture::join);

    assertThat(log.retention()).isEqualTo(MONTH.withMinBytes(100));
  }

  @Test
  void shouldKeepAQueuesRecordsForItsFirstGroup() {
    RaftLog log = restart("n1", Retention.NEEDED);

    append(log);
    letRetentionRun("n1");

    assertThat(log.status().startOffset()).isZero();
    assertThat(log.retention().heldBytes()).isEqualTo(Long.MAX_VALUE);
    get(get(log.subscription("workers")).commit(1));
    until(() -> log.status().startOffset() == 1);
  }

  @Test
  void shouldNotTakeTheGroupOfAnOutboxForAQueuesReader() {
    RaftLog log = restart("n1", Retention.NEEDED);
    append(log);

    get(get(log.subscription("outbox/shop")).commit(1));
    letRetentionRun("n1");
    get(log.removeSubscription("outbox/shop"));
    letRetentionRun("n1");

    assertThat(log.status().startOffset()).isZero();
  }

  @Test
  void shouldReleaseOnlyTheRecordsBeforeTheRemovalOfTheLastGroup() {
    RaftLog log = restart("n1", Retention.NEEDED);
    get(log.subscription("workers")).close();
    append(log);

    get(log.removeSubscription("workers"));
    append(log);

    until(() -> log.status().startOffset() > 0);
    letRetentionRun("n1");
    assertThat(log.status().startOffset()).isEqualTo(1);
  }

  @Test
  void shouldRecognizeTheRetryOfAHandledRequestInAQueue() {
    RaftLog log = restart("n1", Retention.NEEDED);
    Events events = cluster.node("n1").events(LOG);
    get(events.appendRequest("id", Message.ofText("job")));
    get(get(log.subscription("workers")).commit(1));
    letRetentionRun("n1");

    get(events.appendRequest("id", Message.ofText("job")));

    assertThat(log.status().endOffset()).isEqualTo(1);
    assertThat(get(NodeInternals.of(cluster.node("n1")).previewRetention(LOG, Retention.NEEDED)))
        .hasValue(0);
  }

  private static void assertRejected(RaftLog log, Retention retention, String reason) {
    assertThatThrownBy(() -> log.changeRetention(retention).join())
        .cause()
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining(reason);
  }

  private void decide(String id) throws InterruptedException {
    cluster
        .node("n1")
        .decider(LOG, () -> 0, (count, event) -> count + 1)
        .decide(id, "key", "open", count -> List.of(Message.ofText("opened")));
  }

  private static Message decision() {
    return Message.ofText("opened").withTextKey("key").withTextHeader("raftlog-decision", "0 1");
  }

  /** Stores a decision without the marker, as earlier builds did. */
  private static void appendUnmarkedDecision(RaftLog log) {
    var appends = ((ReplicaBackend) ((NodeLog) log).backend()).replica().appends();
    get(appends.attempt(RunKind.CONDITIONAL, 0, RecordBodies.ofMessages(List.of(decision()))));
    until(() -> log.status().endOffset() == 1);
  }

  private static long append(RaftLog log) {
    return append(log, Message.ofText("record"));
  }

  private static long append(RaftLog log, Message message) {
    String producer = UUID.randomUUID().toString();
    return TestCluster.repeated(() -> log.append(producer, 0, message)).offset();
  }

  private RaftLog create(Retention retention) {
    return get(cluster.node("n1").createLog("created", options(retention)));
  }

  private static LogOptions options(@Nullable Retention retention) {
    return retention == null ? TestCluster.FAST : TestCluster.fast().retention(retention).build();
  }

  private RaftLog start(String id, @Nullable Retention retention) {
    RaftLogNode.Builder builder =
        cluster.builder(id).log(LOG, options(retention)).log(CLOCK, options(SHORT));
    return cluster.put(id, (isIndexed ? builder.indexKeys(LOG) : builder).start()).log(LOG);
  }

  private RaftLog restart(String id, @Nullable Retention retention) {
    if (cluster.running().contains(id)) {
      cluster.stop(id);
    }
    RaftLog log = start(id, retention);
    until(() -> log.status().isReady());
    return log;
  }

  private void lead(String id, String logId) {
    until(
        () -> {
          String leader = cluster.awaitLeader();
          var unused = cluster.node(leader).log(logId).transferLeadership(id);
          return leader.equals(id);
        });
  }

  /** Waits for three trims of another log, so that the tested log's retention has run too. */
  private void letRetentionRun(String id) {
    RaftLog clock = cluster.node(id).log(CLOCK);
    for (int i = 0; i < 3; i++) {
      long offset = append(clock);
      until(() -> clock.status().startOffset() > offset);
    }
  }
}
