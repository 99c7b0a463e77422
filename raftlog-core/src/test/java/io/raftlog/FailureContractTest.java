package io.raftlog;

import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.assertAppended;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static io.raftlog.TestCluster.repeated;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.AppendResult.Outcome;
import io.raftlog.spi.StoredEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests the outcome of in-flight appends when leaders crash or are partitioned. */
@Execution(ExecutionMode.CONCURRENT)
class FailureContractTest {
  /** Enough appends for several batches, so that a failure hits appends at every stage. */
  private static final int COUNT = 2000;

  /**
   * The number of 1,000-byte appends per node. Two nodes together exceed a 100 kB in-flight limit.
   */
  private static final int LARGE = 90;

  private TestCluster cluster = TestCluster.started(3);

  /** How often each future completed, which must be once. */
  private final List<AtomicInteger> completions = new ArrayList<>();

  @AfterEach
  void close() {
    cluster.close();
    assertThat(completions).allMatch(count -> count.get() == 1);
  }

  @Test
  void shouldCompleteEveryAppendOnceWhenTheLeaderIsKilled() {
    // given: appends from both followers in flight
    String leader = cluster.awaitLeader();
    List<String> others = cluster.others(leader);
    List<List<CompletableFuture<AppendResult>>> all = new ArrayList<>();
    others.forEach(id -> all.add(appendMany(id, COUNT / 2)));
    // when
    cluster.kill(leader);
    others.forEach(id -> all.get(others.indexOf(id)).addAll(appendMore(id, COUNT / 2, COUNT)));
    // then
    for (String id : others) {
      assertInOrder(id, all.get(others.indexOf(id)));
    }
    assertHistory(others.get(0), others);
  }

  @Test
  void shouldResolveAppendsInFlightOnALostLeader() {
    // given: the leader is partitioned while its own appends are in flight
    String old = cluster.awaitLeader();
    List<CompletableFuture<AppendResult>> appends = appendMany(old, COUNT / 2);
    await().atMost(SOON).until(() -> cluster.log(old).status().endOffset() > 0);
    cluster.network.isolate(old);
    appends.addAll(appendMore(old, COUNT / 2, COUNT));
    String now = cluster.awaitLeader(cluster.others(old));
    get(cluster.log(now).append("elsewhere", 0, bytes("x")));
    // when
    cluster.network.heal();
    // then: the old leader learns each outcome from the new leader
    assertInOrder(old, appends);
    cluster.awaitLevel();
    for (String id : cluster.members()) {
      assertThat(cluster.readAll(id)).hasSize(COUNT + 1).doesNotHaveDuplicates();
    }
  }

  @Test
  void shouldContinueAcrossManyLeaderChanges() {
    // given
    List<CompletableFuture<AppendResult>> appends = new ArrayList<>();
    int sequence = 0;
    for (int round = 0; round < 5; round++) {
      for (int i = 0; i < 300; i++) {
        CompletableFuture<AppendResult> append =
            cluster.log("n1").append("from-n1", sequence, bytes("" + sequence));
        appends.add(counted(append));
        sequence++;
      }
      // when
      String leader = cluster.awaitLeader();
      cluster.network.isolate(leader);
      cluster.awaitLeader(cluster.others(leader));
      cluster.network.heal();
    }
    // then
    assertInOrder("n1", appends);
    cluster.awaitLevel();
    assertThat(cluster.readAll("n2")).hasSize(sequence).doesNotHaveDuplicates();
  }

  @Test
  void shouldReportThatNothingWasAppendedWhenNoLeaderWasReached() {
    // given: two of three nodes are stopped, and the third has stepped down
    restart(TestCluster.fast().appendTimeout(Duration.ofMillis(700)).build());
    String survivor = cluster.awaitLeader();
    List<String> others = cluster.others(survivor);
    others.forEach(cluster::stop);
    await().atMost(SOON).until(() -> cluster.log(survivor).status().leader().isEmpty());
    // when
    CompletableFuture<AppendResult> append = cluster.log(survivor).append("p", 0, bytes("never"));
    CompletableFuture<AppendResult> list =
        cluster
            .log(survivor)
            .appendMessages("q", 0, List.of(Message.ofText("never"), Message.ofText("never")));
    // then
    assertThat(failure(append, NoLeaderException.class).fate())
        .isEqualTo(RaftLogException.Fate.NOT_APPENDED);
    failure(list, NoLeaderException.class);
    // and the records never appear; the restarted nodes use a longer append timeout
    for (String id : others) {
      cluster.put(id, cluster.builder(id).log(TestCluster.LOG, TestCluster.FAST).start());
    }
    cluster.awaitLeader();
    assertAppended(0, get(cluster.log(others.get(0)).append("p", 0, bytes("now"))));
    cluster.awaitLevel();
    assertThat(cluster.readAll(survivor)).containsExactly("p:0=now");
  }

  @Test
  void shouldReportThatTheOutcomeIsUnknownAndResolveItByARetry() {
    // given: a leader that accepts appends but cannot commit them
    restart(TestCluster.calm().appendTimeout(Duration.ofMillis(500)).build());
    String old = cluster.awaitLeader();
    cluster.others(old).forEach(id -> cluster.stored(id).hang());
    CompletableFuture<AppendResult> local = cluster.log(old).append("local", 0, bytes("x"));
    String follower = cluster.other(old);
    CompletableFuture<AppendResult> forwarded =
        cluster.log(follower).append("forwarded", 0, bytes("y"));
    // when
    for (CompletableFuture<AppendResult> append : List.of(local, forwarded)) {
      assertThat(failure(append, AppendOutcomeUnknownException.class).fate())
          .isEqualTo(RaftLogException.Fate.UNKNOWN);
    }
    // then: retrying the same sequence is safe, repeatedly and on any node
    failure(
        cluster.log(follower).append("local", 0, bytes("x")), AppendOutcomeUnknownException.class);
    cluster.others(old).forEach(id -> cluster.stored(id).resume());
    cluster.awaitLeader();
    AppendResult again = retry(cluster.other(old), "local", "x");
    assertThat(again.outcome()).isEqualTo(Outcome.DUPLICATE);
    assertThat(retry(old, "forwarded", "y").outcome()).isEqualTo(Outcome.DUPLICATE);
    cluster.awaitLevel();
    assertThat(cluster.readAll("n1")).containsExactlyInAnyOrder("local:0=x", "forwarded:0=y");
  }

  @Test
  void shouldAppendOnceWhenRetryingALostAppendWithAnUnknownOutcome() {
    // given: a new leader overwrites the partitioned leader's uncommitted append
    restart(TestCluster.calm().appendTimeout(Duration.ofMillis(500)).build());
    String old = cluster.awaitLeader();
    CompletableFuture<AppendResult> lost = cluster.appendOnlyTo(old, "p", 0, bytes("x"));
    failure(lost, AppendOutcomeUnknownException.class);
    cluster.network.isolate(old);
    String now = cluster.awaitLeader(cluster.others(old));
    assertThat(retry(now, "q", "other").offset()).isZero();
    cluster.network.heal();
    // when
    AppendResult again = retry(old, "p", "x");
    // then
    assertThat(again.offset()).isEqualTo(1);
    cluster.awaitLevel();
    assertThat(retry(now, "p", "x").outcome()).isEqualTo(Outcome.DUPLICATE);
    assertThat(cluster.readAll(now)).containsExactly("q:0=other", "p:0=x");
  }

  @Test
  void shouldRejectAGapOnlyAfterAQuorumConfirmsTheLeader() {
    // given: a partitioned leader gets sequence 2, and misses sequence 1 on the new leader
    String old = cluster.awaitLeader();
    get(cluster.log(old).append("p", 0, bytes("0")));
    cluster.network.isolate(old);
    CompletableFuture<AppendResult> two = cluster.log(old).append("p", 2, bytes("2"));
    String now = cluster.awaitLeader(cluster.others(old));
    get(cluster.log(now).append("p", 1, bytes("1")));
    // when
    assertThat(two).isNotDone();
    cluster.network.heal();
    // then: sequence 2 is appended, because only the stale leader saw a gap
    assertAppended(2, get(two));
  }

  @Test
  void shouldContinueWhenTwoNodesAreConnectedOnlyThroughTheThird() {
    // given: the link between the leader and one follower is down
    String leader = cluster.awaitLeader();
    String cutOff = cluster.other(leader);
    cluster.network.cutBoth(leader, cutOff);
    // when, then: appends succeed on the node that can reach both
    String bridge =
        cluster.others(leader).stream().filter(id -> !id.equals(cutOff)).toList().get(0);
    for (int i = 0; i < 20; i++) {
      assertThat(get(cluster.log(bridge).append("p", i, bytes("" + i))).offset()).isEqualTo(i);
    }
    cluster.network.heal();
    cluster.awaitLevel();
    assertThat(cluster.readAll(cutOff)).hasSize(20);
  }

  @Test
  void shouldContinueWhenALeaderCanSendButNotReceive() {
    // given
    String deaf = cluster.awaitLeader();
    cluster.others(deaf).forEach(id -> cluster.network.cut(id, deaf));
    // when: the leader steps down for lack of responses, and another node is elected
    String now = cluster.awaitLeader(cluster.others(deaf));
    // then
    assertAppended(0, get(cluster.log(now).append("p", 0, bytes("x"))));
    CompletableFuture<AppendResult> waiting = cluster.log(deaf).append("q", 0, bytes("y"));
    cluster.network.heal();
    assertAppended(1, get(waiting));
  }

  @Test
  void shouldServeOnFiveNodesWithTwoDown() {
    cluster.close();
    cluster = TestCluster.started(5);
    String leader = cluster.awaitLeader();
    cluster.kill(leader);
    cluster.network.heal();
    String next = cluster.awaitLeader();
    cluster.kill(next);
    cluster.network.heal();
    // when
    List<CompletableFuture<AppendResult>> appends = new ArrayList<>();
    for (String id : cluster.running()) {
      appends.add(cluster.log(id).append("from-" + id, 0, bytes(id)));
    }
    // then
    assertThat(appends)
        .extracting(append -> get(append).offset())
        .containsExactlyInAnyOrder(0L, 1L, 2L);
    cluster.start(leader);
    cluster.start(next);
    cluster.awaitLevel();
    assertThat(cluster.readAll(leader)).isEqualTo(cluster.readAll(next)).hasSize(3);
  }

  @Test
  void shouldNotFloodALeaderThatHasNoCapacity() {
    // given: the leader has a small in-flight limit and cannot commit
    LogOptions small =
        TestCluster.calm()
            .maxPayloadBytes(1000)
            .maxBatchBytes(10_000)
            .maxInFlightBytes(100_000)
            .build();
    restart(small);
    String leader = cluster.awaitLeader();
    String follower = cluster.other(leader);
    cluster.others(leader).forEach(id -> cluster.stored(id).hang());
    List<CompletableFuture<AppendResult>> appends = new ArrayList<>(appendLarge(leader));
    // Forwarded appends may use half of that limit, and the follower sends more than half.
    await().atMost(SOON).until(() -> recordsStored(leader) > LARGE / 2);
    appends.addAll(appendLarge(follower));
    await().atMost(SOON).until(() -> recordsStored(leader) > LARGE);
    long before = cluster.network.bytes();
    long start = System.nanoTime();
    // when
    await()
        .during(Duration.ofSeconds(2))
        .atMost(SOON)
        .until(() -> appends.stream().noneMatch(CompletableFuture::isDone));
    double seconds = (System.nanoTime() - start) / 1e9;
    double perSecond = (cluster.network.bytes() - before) / seconds;
    // then: the follower does not resend everything after each rejection
    assertThat(perSecond).isLessThan(1_000_000);
    cluster.others(leader).forEach(id -> cluster.stored(id).resume());
    appends.forEach(append -> assertThat(get(append).offset()).isNotNegative());
  }

  @Test
  void shouldNotLoseOrDuplicateAnythingInAnUnreliableNetworkWithChangingLeaders() {
    // given
    cluster.network.unreliable(11, 0.03, 0.05, Duration.ofMillis(4));
    List<List<CompletableFuture<AppendResult>>> all = new ArrayList<>();
    for (String id : cluster.members()) {
      all.add(appendMany(id, 200));
    }
    // when
    for (int i = 0; i < 3; i++) {
      String isolated = cluster.members().get(i);
      cluster.network.isolate(isolated);
      await()
          .atMost(SOON)
          .until(
              () ->
                  cluster.log(isolated).status().leader().isEmpty()
                      && cluster.others(isolated).stream()
                          .anyMatch(
                              id ->
                                  cluster
                                      .log(id)
                                      .status()
                                      .leader()
                                      .equals(Optional.of(new NodeId(id)))));
      cluster.network.heal();
      cluster.network.unreliable(i, 0.03, 0.05, Duration.ofMillis(4));
    }
    // then
    for (int i = 0; i < 3; i++) {
      assertInOrder(cluster.members().get(i), all.get(i));
    }
    cluster.network.heal();
    assertHistory("n1", cluster.members());
  }

  private List<CompletableFuture<AppendResult>> appendLarge(String id) {
    List<CompletableFuture<AppendResult>> appends = new ArrayList<>();
    for (int i = 0; i < LARGE; i++) {
      appends.add(cluster.log(id).append("from-" + id, i, new byte[1000]));
    }
    return appends;
  }

  private long recordsStored(String id) {
    return cluster.stored(id).entries().stream().mapToLong(StoredEntry::recordCount).sum();
  }

  private void restart(LogOptions options) {
    cluster.close();
    cluster = TestCluster.started(3, options);
  }

  private List<CompletableFuture<AppendResult>> appendMany(String id, int count) {
    return new ArrayList<>(appendMore(id, 0, count));
  }

  private List<CompletableFuture<AppendResult>> appendMore(String id, int from, int to) {
    List<CompletableFuture<AppendResult>> appends = new ArrayList<>();
    for (int i = from; i < to; i++) {
      appends.add(counted(cluster.log(id).append("from-" + id, i, bytes("" + i))));
    }
    return appends;
  }

  private CompletableFuture<AppendResult> counted(CompletableFuture<AppendResult> append) {
    AtomicInteger count = new AtomicInteger();
    completions.add(count);
    return append.whenComplete((result, thrown) -> count.incrementAndGet());
  }

  /** Asserts that every append succeeded at an increasing offset and can be read there. */
  private void assertInOrder(String id, List<CompletableFuture<AppendResult>> appends) {
    long last = -1;
    for (int i = 0; i < appends.size(); i++) {
      AppendResult result = get(appends.get(i));
      assertThat(result.offset()).as("offset of %s", i).isGreaterThan(last);
      last = result.offset();
      LogRecord record = get(cluster.log(id).read(last, 1)).records().get(0);
      assertThat(TestCluster.text(record)).isEqualTo("from-" + id + ":" + i + "=" + i);
      assertThat(record.timestamp()).isEqualTo(result.timestamp());
    }
  }

  private void assertHistory(String id, List<String> producers) {
    cluster.awaitLevel();
    List<String> all = cluster.readAll(id);
    assertThat(all).doesNotHaveDuplicates();
    for (String producer : producers) {
      List<String> own = all.stream().filter(text -> text.startsWith("from-" + producer)).toList();
      for (int i = 0; i < own.size(); i++) {
        assertThat(own.get(i)).isEqualTo("from-" + producer + ":" + i + "=" + i);
      }
    }
    for (String other : cluster.running()) {
      assertThat(cluster.readAll(other)).isEqualTo(all);
    }
  }

  private AppendResult retry(String id, String producer, String payload) {
    return repeated(() -> cluster.log(id).append(producer, 0, bytes(payload)));
  }
}
