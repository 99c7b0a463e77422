package io.raftlog.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.format.entry.Extent;
import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.AppendResponse;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.message.VoteResponse;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Tests how a leader replicates and repairs logs (§5.3), including bugs of other Raft libraries.
 */
final class LeaderLogTest {
  /** A request id higher than any that the leader has sent. */
  private static final long NEWEST = 1_000;

  /** The smallest entry size that is sent immediately, rather than batched. */
  private static final int LARGE = 64 << 10;

  /** Returns the leader of three nodes in term 2, which is pipelining entries to n2. */
  private static LoneCore replicating() {
    LoneCore lone = LoneCore.leader(3, 2, "1");
    acknowledge(lone, "n2", 2);
    lone.sent();
    return lone;
  }

  private static void acknowledge(LoneCore lone, String from, long match) {
    lone.receive(from, LoneCore.acknowledgement(2, 1, match));
  }

  private static void reject(LoneCore lone, long prev, long at, long atTerm, long atFirst) {
    lone.receive(
        "n2", new AppendResponse(2, NEWEST, false, 0, prev, at, atTerm, atFirst, false, false));
  }

  private static List<Long> indexes(AppendRequest request) {
    return request.entries().stream().map(Extent::index).toList();
  }

  private static List<AppendRequest> entriesTo(LoneCore lone, String to) {
    return lone.sentTo(to, AppendRequest.class).stream()
        .filter(r -> !r.entries().isEmpty())
        .toList();
  }

  @Test
  @DisplayName("§5.2, §8: a new leader tells all peers at once, with an entry of its term")
  void shouldSendFirstEntryOfItsTermImmediatelyWhenElected() {
    LoneCore lone = LoneCore.leader(3, 2, "1");

    List<AppendRequest> requests = lone.sent(AppendRequest.class);

    assertThat(requests).hasSize(2);
    assertThat(requests).allSatisfy(r -> assertThat(indexes(r)).containsExactly(2L));
    assertThat(requests).allSatisfy(r -> assertThat(r.prevIndex()).isEqualTo(1));
  }

  @Test
  @DisplayName("one request at a time until it is known where the logs meet")
  void shouldSendNoMoreWhileProbeIsOutstanding() {
    LoneCore lone = LoneCore.leader(3, 2, "1");
    lone.sent();

    lone.server().append(100);
    lone.server().append(100);
    assertThat(entriesTo(lone, "n2")).isEmpty();

    acknowledge(lone, "n2", 2);
    assertThat(indexes(entriesTo(lone, "n2").get(0))).containsExactly(3L, 4L);
  }

  /**
   * Regression: each rejection restarted replication, which sent 8 times the data on a slow link.
   */
  @Test
  @DisplayName("what was sent behind a lost request is rejected, and sent again once")
  void shouldResendTheEntriesAfterALostRequestOnlyOnce() {
    // given: three requests are in flight, and the first is lost
    LoneCore lone = replicating();
    lone.server().append(LARGE);
    lone.server().append(LARGE);
    lone.server().append(LARGE);
    List<AppendRequest> lost = entriesTo(lone, "n2");
    assertThat(lost).hasSize(3);
    // when: the second and third requests are rejected, with a heartbeat response between them
    reject(lone, lost.get(1));
    List<AppendRequest> again = entriesTo(lone, "n2");
    acknowledge(lone, "n2", 2);
    reject(lone, lost.get(2));
    // then
    assertThat(again).hasSize(1);
    assertThat(indexes(again.get(0))).containsExactly(3L, 4L, 5L);
    assertThat(entriesTo(lone, "n2")).isEmpty();
    // and a later loss is still detected
    reject(lone, again.get(0).prevIndex() + 1, 2, 2, 2);
    assertThat(entriesTo(lone, "n2")).hasSize(1);
  }

  private static void reject(LoneCore lone, AppendRequest request) {
    lone.receive(
        "n2",
        new AppendResponse(
            2, request.requestId(), false, 0, request.prevIndex(), 2, 2, 2, false, false));
  }

  @Test
  @DisplayName("once the logs match, requests are pipelined")
  void shouldPipelineWhenLogsAgree() {
    LoneCore lone = replicating();

    lone.server().append(LARGE);
    lone.server().append(LARGE);
    lone.server().append(LARGE);

    assertThat(entriesTo(lone, "n2").stream().map(LeaderLogTest::indexes))
        .containsExactly(List.of(3L), List.of(4L), List.of(5L));
  }

  @Test
  @DisplayName("small entries share a request, which waits for no answer")
  void shouldSendSmallEntriesTogetherWhenTheLastRequestIsDurableHere() {
    LoneCore lone = replicating();

    lone.server().append(100);
    lone.server().append(100);
    lone.server().append(100);
    lone.advance(1);

    assertThat(entriesTo(lone, "n2").stream().map(LeaderLogTest::indexes))
        .containsExactly(List.of(3L), List.of(4L, 5L));
  }

  @Test
  @DisplayName("small entries do not wait for the leader's disk once the follower has answered")
  void shouldSendSmallEntriesWhenTheLastRequestIsAnswered() {
    LoneCore lone = replicating();
    lone.server().append(100);
    lone.server().append(100);
    lone.sent();

    acknowledge(lone, "n2", 3);

    assertThat(entriesTo(lone, "n2").stream().map(LeaderLogTest::indexes))
        .containsExactly(List.of(4L));
  }

  @Test
  @DisplayName("limit: requests in flight to one follower")
  void shouldStopAtTheMaximumOfInFlightRequests() {
    LoneCore lone = replicating();

    for (int i = 0; i < 70; i++) {
      lone.server().append(LARGE);
    }
    assertThat(entriesTo(lone, "n2")).hasSize(64);

    acknowledge(lone, "n2", 3);
    assertThat(entriesTo(lone, "n2").stream().map(LeaderLogTest::indexes))
        .containsExactly(List.of(67L, 68L, 69L, 70L, 71L, 72L));
  }

  @Test
  @DisplayName("limit: bytes in flight to one follower")
  void shouldStopAtTheMaximumOfInFlightBytes() {
    LoneCore lone = replicating();

    for (int i = 0; i < 30; i++) {
      lone.server().append(1 << 20);
    }

    assertThat(entriesTo(lone, "n2")).hasSize(16);
  }

  @Test
  @DisplayName("limit: bytes in one request, but one entry at least")
  void shouldSplitRequestsByBytes() {
    LoneCore lone = LoneCore.leader(3, 2, "1");
    lone.sent();
    lone.server().append(600_000);
    lone.server().append(400_000);
    lone.server().append(300_000);
    lone.server().append(3_000_000);
    lone.server().append(100);

    acknowledge(lone, "n2", 2);

    assertThat(entriesTo(lone, "n2").stream().map(LeaderLogTest::indexes))
        .containsExactly(List.of(3L, 4L), List.of(5L), List.of(6L), List.of(7L));
  }

  @Test
  @DisplayName("limit: bytes that are proposed and not committed")
  void shouldRejectProposalsWhenTooMuchIsUncommitted() {
    LoneCore lone = replicating();
    for (int i = 0; i < 64; i++) {
      assertThat(lone.server().append(1 << 20)).isPositive();
    }

    assertThat(lone.server().append(100)).isEqualTo(RaftCore.NO_CAPACITY);
    assertThat(lone.core().hasCapacity(0)).isFalse();

    lone.advance(1);
    acknowledge(lone, "n2", 3);
    assertThat(lone.server().append(100)).isPositive();
  }

  @Test
  @DisplayName("only the leader takes proposals")
  void shouldRejectProposalsWhenItDoesNotLead() {
    LoneCore lone = LoneCore.voter(3, 2, "1");

    assertThat(lone.server().append(100)).isEqualTo(RaftCore.NOT_LEADER);
  }

  @Test
  @DisplayName("bug seen elsewhere: the whole backlog was pinned in memory for a slow follower")
  void shouldReadBacklogInPiecesWhenItIsNotInMemory() {
    CoreCluster cluster = CoreCluster.withLogs("1", "1", "1").holdTimers();
    cluster.maxAppendBytes(350);
    for (String id : List.of("n1", "n2")) {
      cluster.preset(id, 1, "1 1 1 1 1 1 1 1 1 1");
    }
    cluster.preset("n3", 1, "1");
    cluster.holdTimers().start();

    // The core does not know the sizes of entries that were stored before it started, so the server
    // fills one request at a time from its log.
    assertThat(cluster.elect("n1")).isTrue();
    cluster.settle();

    assertThat(cluster.server("n3").terms()).isEqualTo(cluster.server("n1").terms());
  }

  @Test
  @DisplayName("§5.3: a rejection moves the next request to where the follower's log may agree")
  void shouldProbeAtTheConflictWhenRejected() {
    LoneCore lone = LoneCore.leader(3, 2, "1 1 1");
    lone.sent();

    reject(lone, 3, 1, 1, 1);

    AppendRequest next = entriesTo(lone, "n2").get(0);
    assertThat(next.prevIndex()).isZero();
    assertThat(indexes(next)).containsExactly(1L, 2L, 3L, 4L);
  }

  @Test
  void shouldNotPipelineBeforeTheFollowerHasComparedTheResentEntry() {
    LoneCore lone = replicating();
    lone.server().append(LARGE);
    lone.server().append(LARGE);
    lone.server().append(LARGE);
    lone.sent();
    reject(lone, 4, 3, 2, 3);
    assertThat(indexes(entriesTo(lone, "n2").get(0))).startsWith(3L);

    acknowledge(lone, "n2", 2);
    lone.server().append(LARGE);
    assertThat(entriesTo(lone, "n2")).isEmpty();

    acknowledge(lone, "n2", 3);
    assertThat(entriesTo(lone, "n2")).flatMap(LeaderLogTest::indexes).contains(6L);
  }

  @Test
  @DisplayName("§5.3: a term that the leader does not have is skipped whole")
  void shouldSkipTheWholeTermWhenItDoesNotHaveIt() {
    LoneCore lone = LoneCore.voter(3, 7, "1 1 2 5 5 7 7 7");
    lone.becomeCandidate();
    lone.receive("n2", new VoteResponse(8, true));
    lone.sent();

    // n2 has 1 1 4 4 4 6 6 6.
    lone.receive("n2", new AppendResponse(8, 1, false, 0, 8, 8, 6, 6, false, false));
    AppendRequest next = lone.sentTo("n2", AppendRequest.class).get(0);
    assertThat(next.prevIndex()).isEqualTo(4);
    assertThat(next.entries()).isEmpty();
    lone.receive("n2", new AppendResponse(8, next.requestId(), false, 0, 4, 4, 4, 3, false, false));
    assertThat(lone.sentTo("n2", AppendRequest.class).get(0).prevIndex()).isEqualTo(1);
    lone.receive("n2", LoneCore.acknowledgement(8, next.requestId() + 1, 1));
    assertThat(indexes(entriesTo(lone, "n2").get(0))).startsWith(2L);
  }

  @Test
  void shouldSkipItsOwnEntriesOfNewerTermsThanTheFollowers() {
    LoneCore lone = LoneCore.voter(3, 7, "1 1 7 7 7 7 7");
    lone.becomeCandidate();
    lone.receive("n2", new VoteResponse(8, true));
    lone.sent();

    // n2 has 1 1 2 3 4 5 6.
    lone.receive("n2", new AppendResponse(8, 1, false, 0, 7, 7, 6, 7, false, false));

    assertThat(lone.sentTo("n2", AppendRequest.class).get(0).prevIndex()).isEqualTo(1);
  }

  @Test
  @DisplayName("§5.3: of a term that it has, the leader tries its own last entry")
  void shouldTryItsLastEntryOfTheTermWhenItHasIt() {
    LoneCore lone = LoneCore.voter(3, 7, "1 1 4 5 5 7 7 7");
    lone.becomeCandidate();
    lone.receive("n2", new VoteResponse(8, true));
    lone.sent();

    // n2 has 1 1 4 4 4 4 4 4.
    lone.receive("n2", new AppendResponse(8, 1, false, 0, 8, 8, 4, 3, false, false));

    assertThat(indexes(entriesTo(lone, "n2").get(0))).startsWith(3L);
  }

  @Test
  @DisplayName("two histories: a term that the leader has only at later indexes does not match")
  void shouldResendAMatchingEntryWhenTheFollowersTermWasUsedTwice() {
    LoneCore lone = LoneCore.voter(3, 4, "1 3 3 3 3 4 4");
    lone.becomeCandidate();
    lone.receive("n2", new VoteResponse(5, true));
    lone.sent();

    // n2 has 1 3 3 4.
    lone.receive("n2", new AppendResponse(5, 1, false, 0, 7, 4, 4, 4, false, false));
    AppendRequest search = lone.sentTo("n2", AppendRequest.class).get(0);
    lone.receive("n2", LoneCore.acknowledgement(5, search.requestId(), search.prevIndex()));

    assertThat(indexes(entriesTo(lone, "n2").get(0))).startsWith(3L);
  }

  @Test
  @DisplayName("a rejection halves the requests in flight, and each acknowledgement adds one")
  void shouldPipelineFewerRequestsAfterARejection() {
    LoneCore lone = replicating();
    lone.server().append(LARGE);
    lone.server().append(LARGE);
    reject(lone, entriesTo(lone, "n2").get(1));
    acknowledge(lone, "n2", 2);
    assertThat(entriesTo(lone, "n2")).hasSize(1);

    for (int i = 0; i < 32; i++) {
      lone.server().append(LARGE);
    }
    assertThat(entriesTo(lone, "n2")).hasSize(31);

    acknowledge(lone, "n2", 4);
    lone.server().append(LARGE);
    lone.server().append(LARGE);
    assertThat(entriesTo(lone, "n2")).hasSize(2);
  }

  @Test
  @DisplayName("stale rejections, of requests before the newest probe, move nothing")
  void shouldIgnoreRejectionOfAnEarlierProbe() {
    LoneCore lone = LoneCore.leader(3, 2, "1 1 1 1 1");
    lone.sent();
    reject(lone, 5, 3, 1, 1);
    assertThat(indexes(entriesTo(lone, "n2").get(0))).startsWith(3L);

    reject(lone, 5, 3, 1, 1);
    assertThat(lone.sentTo("n2", AppendRequest.class)).isEmpty();

    acknowledge(lone, "n2", 6);
    reject(lone, 3, 0, 0, 1);
    lone.server().append(100);
    assertThat(entriesTo(lone, "n2").get(0).prevIndex()).isEqualTo(6);
  }

  @Test
  @DisplayName("acknowledgements that overtake each other do not take anything back")
  void shouldKeepMatchWhenAcknowledgementsArriveInAnotherOrder() {
    LoneCore lone = replicating();
    lone.server().append(100);
    lone.server().append(100);
    lone.advance(1);
    lone.sent();

    acknowledge(lone, "n2", 4);
    acknowledge(lone, "n2", 3);

    assertThat(lone.core().commitIndex()).isEqualTo(4);
    assertThat(entriesTo(lone, "n2")).isEmpty();
  }

  @Test
  @DisplayName("bug seen elsewhere: a stale reply, of an earlier term, was accepted")
  void shouldIgnoreAcknowledgementOfAnEarlierTerm() {
    LoneCore lone = LoneCore.leader(3, 5, "1 1 1");

    lone.receive("n2", LoneCore.acknowledgement(4, 1, 4));

    assertThat(lone.core().commitIndex()).isZero();
  }

  @Test
  @DisplayName("bug seen elsewhere: a response was lost, and nothing was re-sent while idle")
  void shouldCommitWhenResponseWasLostAndLogIsIdle() {
    CoreCluster cluster = CoreCluster.withLogs("1", "1", "1").holdTimers().start();
    assertThat(cluster.elect("n1")).isTrue();
    cluster.settle();

    cluster.network().drop(e -> e.message() instanceof AppendResponse);
    long index = cluster.server("n1").append(100);
    cluster.run(150);
    cluster.network().heal();

    assertThat(cluster.runUntil(() -> cluster.server("n1").commitIndex() == index, 150)).isTrue();
    cluster.settle();
  }

  @Test
  @DisplayName("a request was lost: the next heartbeat finds out, and the entries are sent again")
  void shouldSendAgainWhenRequestWasLostAndLogIsIdle() {
    CoreCluster cluster = CoreCluster.withLogs("1", "1", "1").holdTimers().start();
    assertThat(cluster.elect("n1")).isTrue();
    cluster.settle();

    cluster.network().drop(e -> e.message() instanceof AppendRequest);
    long index = cluster.server("n1").append(100);
    cluster.run(1);
    cluster.network().heal();

    assertThat(cluster.runUntil(() -> cluster.server("n1").commitIndex() == index, 150)).isTrue();
    cluster.settle();
  }

  @Test
  @DisplayName("a follower on which a call waits is told of the commit at once")
  void shouldSendTheCommitIndexImmediatelyWhenAFollowerRequestsIt() {
    CoreCluster cluster = CoreCluster.withLogs("1", "1", "1").holdTimers().start();
    assertThat(cluster.elect("n1")).isTrue();
    cluster.settle();
    cluster.run(50);
    cluster.server("n2").tell(c -> c.wantCommit(true));

    long index = cluster.server("n1").append(100);

    assertThat(cluster.runUntil(() -> cluster.server("n2").commitIndex() == index, 5)).isTrue();
    assertThat(cluster.server("n3").commitIndex()).isLessThan(index);
  }

  @Test
  @DisplayName("an answer of another incarnation says nothing about the voter's log")
  void shouldNotCountAcknowledgementOfAnotherIncarnation() {
    LoneCore lone = LoneCore.leader(3, 2, "1");

    Envelope wiped =
        LoneCore.envelope("n2", CoreCluster.FORMATION, 2, 1, LoneCore.acknowledgement(2, 1, 2));
    lone.receive(wiped);

    assertThat(lone.core().commitIndex()).isZero();
  }
}
