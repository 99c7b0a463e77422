package io.raftlog;

import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.assertAppended;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.AppendResult.Outcome;
import io.raftlog.ChaosNetwork.Fate;
import io.raftlog.spi.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * Tests in-flight appends when frames are lost, delayed or duplicated. A long election timeout
 * keeps the leader stable.
 */
@Tag("slow")
class InFlightContractTest {
  private static TestCluster cluster;

  private String p;
  private String leader;
  private String follower;
  private String third;
  private long end;

  @BeforeAll
  static void start() {
    LogOptions options = TestCluster.calm().electionTimeout(Duration.ofSeconds(4)).build();
    cluster = TestCluster.started(3, options);
  }

  @AfterAll
  static void close() {
    cluster.close();
  }

  @BeforeEach
  void findRoles(TestInfo test) {
    p = test.getDisplayName();
    leader = cluster.awaitLeader();
    follower = cluster.others(leader).get(0);
    third = cluster.others(leader).get(1);
    cluster.awaitLevel();
    end = log(leader).status().endOffset();
  }

  @AfterEach
  void heal() {
    cluster.network.heal();
    cluster.network.releaseHeld();
    cluster.members().forEach(id -> cluster.stored(id).resume());
  }

  @Test
  void shouldAcknowledgeADuplicateOfAnInFlightAppendOnlyAfterTheCommit() {
    // given: an append that is durable only on the leader
    cluster.stored(follower).hang();
    cluster.stored(third).hang();
    CompletableFuture<AppendResult> original = appendedButNotCommitted(bytes("x"));
    // when
    CompletableFuture<AppendResult> same = log(leader).append(p, 0, bytes("x"));
    CompletableFuture<AppendResult> elsewhere = log(follower).append(p, 0, bytes("x"));
    // then
    await()
        .during(Duration.ofMillis(300))
        .atMost(SOON)
        .until(() -> !original.isDone() && !same.isDone() && !elsewhere.isDone());
    cluster.stored(third).resume();
    assertAppended(end, get(original));
    for (CompletableFuture<AppendResult> joined : List.of(same, elsewhere)) {
      assertThat(get(joined))
          .isEqualTo(new AppendResult(end, get(original).timestamp(), Outcome.DUPLICATE));
    }
  }

  @Test
  void shouldRejectADifferentPayloadForASequenceInFlightOnAnotherNode() {
    // given
    cluster.stored(follower).hang();
    cluster.stored(third).hang();
    CompletableFuture<AppendResult> original = appendedButNotCommitted(bytes("this"));
    // when
    CompletableFuture<AppendResult> other = log(follower).append(p, 0, bytes("that"));
    CompletableFuture<AppendResult> same = log(third).append(p, 0, bytes("this"));
    // then: no future completes until the original record is committed
    await()
        .during(Duration.ofMillis(300))
        .atMost(SOON)
        .until(() -> !original.isDone() && !other.isDone() && !same.isDone());
    cluster.stored(follower).resume();
    cluster.stored(third).resume();
    assertAppended(end, get(original));
    assertThat(failure(other, SequenceReusedException.class).offset()).isEqualTo(end);
    assertThat(get(same).outcome()).isEqualTo(Outcome.DUPLICATE);
  }

  @Test
  void shouldAcknowledgeADuplicateOnALaggingNodeOnceItHasTheRecord() {
    // given: entries reach the follower late
    holdEntriesTo(follower);
    AppendResult original = get(log(leader).append(p, 0, bytes("x")));
    assertThat(log(follower).status().endOffset()).isEqualTo(end);
    // when
    CompletableFuture<AppendResult> again = log(follower).append(p, 0, bytes("x"));
    CompletableFuture<AppendResult> other = log(follower).append(p, 0, bytes("y"));
    // then: the calls complete only when the record is readable on the follower
    await()
        .during(Duration.ofMillis(200))
        .atMost(SOON)
        .until(() -> !again.isDone() && !other.isDone());
    cluster.network.heal();
    cluster.network.releaseHeld();
    assertThat(get(again))
        .isEqualTo(new AppendResult(end, original.timestamp(), Outcome.DUPLICATE));
    failure(other, SequenceReusedException.class);
    assertThat(get(log(follower).read(end)).records())
        .extracting(TestCluster::text)
        .containsExactly(p + ":0=x");
  }

  @Test
  void shouldNotAppendTheDelayedCopyOfARequestThatWasRejected() {
    // given: forwarded sequence 5 is rejected, and a copy of its frame is still in flight
    get(log(follower).append(p, 0, bytes("0")));
    cluster.network.rule(
        (from, to, frame) ->
            isForward(from, to, frame) ? Fate.DELIVER_AND_HOLD_COPY : Fate.DELIVER);
    SequenceGapException gap =
        failure(log(follower).append(p, 5, bytes("refused")), SequenceGapException.class);
    assertThat(gap.expectedSequence()).isEqualTo(1);
    cluster.network.heal();
    assertThat(cluster.network.heldCount()).isPositive();
    for (int i = 1; i < 5; i++) {
      get(log(follower).append(p, i, bytes("" + i)));
    }
    // when: the copy arrives, now that 5 is the expected sequence
    cluster.network.releaseHeld();
    // then
    AppendResult marker = get(log(follower).append(p + "marker", 0, bytes("")));
    assertThat(marker.offset()).isEqualTo(end + 5);
    assertAppended(end + 6, get(log(follower).append(p, 5, bytes("resent"))));
  }

  @Test
  void shouldNotAppendADelayedCopyAfterTheLeaderIsReelected() {
    // given: a copy of a rejected request is delayed until the same node leads in a later term
    get(log(follower).append(p, 0, bytes("0")));
    cluster.network.rule(
        (from, to, frame) ->
            isForward(from, to, frame) ? Fate.DELIVER_AND_HOLD_COPY : Fate.DELIVER);
    failure(log(follower).append(p, 5, bytes("refused")), SequenceGapException.class);
    cluster.network.heal();
    String first = leader;
    cluster.stop(first);
    cluster.awaitLeader();
    cluster.start(first);
    while (!cluster.awaitLeader().equals(first)) {
      String now = cluster.awaitLeader();
      cluster.stop(now);
      cluster.awaitLeader();
      cluster.start(now);
    }
    RaftLog log = log(cluster.other(first));
    for (int i = 1; i < 5; i++) {
      get(log.append(p, i, bytes("" + i)));
    }
    // when
    cluster.network.releaseHeld();
    // then
    assertAppended(end + 5, get(log.append(p + "marker", 0, bytes(""))));
    assertAppended(end + 6, get(log.append(p, 5, bytes("resent"))));
  }

  @Test
  void shouldReportAGapEvenIfTheFirstResponsesAreLost() throws Exception {
    // given: the leader's first responses with the rejection are lost
    get(log(follower).append(p, 0, bytes("0")));
    AtomicBoolean asked = new AtomicBoolean();
    AtomicInteger answers = new AtomicInteger();
    cluster.network.rule(
        (from, to, frame) -> {
          if (isForward(from, to, frame)) {
            asked.set(true);
          }
          boolean answer =
              asked.get() && from.value().equals(leader) && to.value().equals(follower);
          return answer && answers.incrementAndGet() > 2 ? Fate.HOLD : Fate.DELIVER;
        });
    CompletableFuture<AppendResult> gap = log(follower).append(p, 5, bytes("5"));
    await().atMost(SOON).until(() -> cluster.network.heldCount() >= 6);
    cluster.network.forgetHeld();
    cluster.network.heal();
    // then: the follower resends the request, well before the append timeout of 30 s
    Throwable told = gap.handle((result, thrown) -> thrown).get(15, TimeUnit.SECONDS);
    assertThat(told).isInstanceOf(SequenceGapException.class);
  }

  /** The leader's response is too large for one message, and each of its messages arrives twice. */
  @Test
  void shouldReportOneOfTwoIdenticalCallsAsAppendedDespiteSplitAndDuplicateResponses() {
    // given: the first request is held back, so that the following appends form one batch
    AtomicBoolean first = new AtomicBoolean(true);
    cluster.network.rule(
        (from, to, frame) -> {
          boolean forwarded = from.value().equals(follower) && frame.bodyBytes() > 0;
          return forwarded && first.getAndSet(false)
              ? Fate.HOLD
              : from.value().equals(leader) ? Fate.TWICE : Fate.DELIVER;
        });
    CompletableFuture<AppendResult> blocker = log(follower).append(p, 0, bytes("x"));
    await().atMost(SOON).until(() -> cluster.network.heldCount() == 1);
    // when
    List<CompletableFuture<AppendResult>> appends = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      appends.add(log(follower).append(p + i, 0, bytes("x")));
      appends.add(log(follower).append(p + i, 0, bytes("x")));
    }
    // then
    for (int i = 0; i < appends.size(); i += 2) {
      assertThat(get(appends.get(i)).outcome()).as("call %d", i).isEqualTo(Outcome.APPENDED);
      assertThat(get(appends.get(i + 1)).outcome()).isEqualTo(Outcome.DUPLICATE);
    }
    cluster.network.releaseHeld();
    assertThat(get(blocker).outcome()).isEqualTo(Outcome.APPENDED);
  }

  @Test
  void shouldSucceedAtTheDeadlineIfOnlyTheResponseWasLost() {
    // given: entries reach the follower, but responses do not. The append timeout is long enough
    // for the steps below, but expires before the follower would resend
    LogOptions options =
        TestCluster.fast()
            .electionTimeout(Duration.ofSeconds(5))
            .appendTimeout(Duration.ofSeconds(4))
            .build();
    TestCluster impatient = TestCluster.started(3, options);
    try {
      String from = impatient.awaitLeader();
      String to = impatient.other(from);
      impatient.network.rule(
          (sender, receiver, frame) ->
              sender.value().equals(from) && receiver.value().equals(to) && frame.bodyBytes() == 0
                  ? Fate.DROP
                  : Fate.DELIVER);
      // when
      CompletableFuture<AppendResult> append = impatient.log(to).append(p, 0, bytes("x"));
      await().atMost(SOON).until(() -> impatient.log(from).status().endOffset() == 1);
      get(impatient.log(from).append("q", 0, bytes("carries the commit index")));
      await().atMost(SOON).until(() -> impatient.log(to).status().endOffset() >= 1);
      // then: the append succeeds, because the record is readable on its node
      assertThat(get(append).offset()).isZero();
    } finally {
      impatient.close();
    }
  }

  @Test
  void shouldCompleteEverythingInOrderOverAnUnreliableNetwork() {
    // given
    TestCluster lossy = TestCluster.started(3);
    try {
      lossy.network.unreliable(7, 0.05, 0.1, Duration.ofMillis(3));
      // when
      int count = 300;
      List<List<CompletableFuture<AppendResult>>> all = new ArrayList<>();
      for (String id : lossy.members()) {
        List<CompletableFuture<AppendResult>> appends = new ArrayList<>();
        for (int i = 0; i < count; i++) {
          appends.add(lossy.log(id).append("from-" + id, i, bytes("" + i)));
        }
        all.add(appends);
      }
      // then
      for (List<CompletableFuture<AppendResult>> appends : all) {
        long last = -1;
        for (CompletableFuture<AppendResult> append : appends) {
          assertThat(get(append).offset()).isGreaterThan(last);
          last = get(append).offset();
        }
      }
      lossy.network.heal();
      lossy.awaitLevel();
      List<String> log = lossy.readAll("n1");
      assertThat(log).hasSize(3 * count).doesNotHaveDuplicates();
      assertThat(lossy.readAll("n2")).isEqualTo(log);
      assertThat(lossy.readAll("n3")).isEqualTo(log);
    } finally {
      lossy.close();
    }
  }

  private CompletableFuture<AppendResult> appendedButNotCommitted(byte[] payload) {
    long before = cluster.stored(leader).lastIndex();
    CompletableFuture<AppendResult> append = log(leader).append(p, 0, payload);
    await().atMost(SOON).until(() -> cluster.stored(leader).lastIndex() > before);
    return append;
  }

  private void holdEntriesTo(String node) {
    cluster.network.rule(
        (from, to, frame) ->
            from.value().equals(leader) && to.value().equals(node) && frame.bodyBytes() > 0
                ? Fate.HOLD
                : Fate.DELIVER);
  }

  /** Detects forwarded appends, which are the only follower-to-leader frames with a body. */
  private boolean isForward(NodeId from, NodeId to, Frame frame) {
    return from.value().equals(follower) && to.value().equals(leader) && frame.bodyBytes() > 0;
  }

  private RaftLog log(String id) {
    return cluster.log(id);
  }
}
