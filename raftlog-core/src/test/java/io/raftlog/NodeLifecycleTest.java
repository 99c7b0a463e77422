package io.raftlog;

import static io.raftlog.TestCluster.LOG;
import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.assertAppended;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static io.raftlog.TestCluster.repeated;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests starting and closing nodes, including with calls in flight. */
@Tag("slow")
class NodeLifecycleTest {

  /** A long poll, which ensures that dependent callbacks run on the node's callback thread. */
  private static final ReadOptions LONG_POLL =
      ReadOptions.DEFAULT.withWaitFor(SOON.multipliedBy(3));

  private final TestCluster cluster = TestCluster.of(3, TestCluster.FAST);

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldReportAllConfigurationErrorsTogetherWithBothConflictingValues() {
    RaftLogNode.Builder builder =
        RaftLogNode.builder("n9")
            .member("n1", "host:1")
            .member("n1", "host:2")
            .member("n2", "host:1")
            .cluster("half a character: \ud800")
            .log("no spaces")
            .log("twice")
            .log("twice");
    assertThatThrownBy(builder::start)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("cluster(...)")
        .hasMessageContaining("\"n1\" is given twice: host:1 and host:2")
        .hasMessageContaining("members n1 and n2 have the same address host:1")
        .hasMessageContaining("\"n9\" is not among the members [n1, n2]")
        .hasMessageContainingAll("as a client", "raftlog members add")
        .hasMessageContaining("\"no spaces\"")
        .hasMessageContaining("\"twice\" is given twice")
        .hasMessageContaining("transport(...) is missing")
        .hasMessageContaining("storage(...) is missing");
  }

  @Test
  void shouldReportWhatBootstrapIsWaitingFor() {
    LogOptions impatient = TestCluster.fast().appendTimeout(Duration.ofSeconds(1)).build();
    try (TestCluster cluster = TestCluster.of(3, impatient)) {
      // given: one of three nodes has not started yet
      cluster.start("n1");
      cluster.start("n2");
      // when, then
      assertThat(failure(cluster.log("n1").append("p", 0, bytes("0")), NoLeaderException.class))
          .hasMessageContainingAll("has not been bootstrapped", "n1, n2, n3");
      assertThat(cluster.log("n1").status().formed()).isFalse();
      // when, then
      cluster.start("n3");
      cluster.awaitLeader();
      assertThat(repeated(() -> cluster.log("n1").append("p", 0, bytes("0"))).offset()).isZero();
      assertThat(cluster.log("n1").status().formed()).isTrue();
    }
  }

  @Test
  void shouldRejectMoreMembersThanCanVote() {
    RaftLogNode.Builder builder = RaftLogNode.builder("n1").cluster("c").log("l");
    for (int i = 1; i <= 32; i++) {
      builder.member("n" + i, "host:" + i);
    }
    assertThatThrownBy(builder::start).hasMessageContaining("32 members, at most 31");
  }

  @Test
  void shouldRejectInconsistentOptionsHoweverLargeTheyAre() {
    LogOptions.Builder builder =
        LogOptions.builder()
            .maxPayloadBytes(Integer.MAX_VALUE)
            .electionTimeout(Duration.ofSeconds(Long.MAX_VALUE))
            .appendTimeout(Duration.ofDays(40_000))
            .heartbeatInterval(Duration.ofSeconds(Long.MIN_VALUE));
    assertThatThrownBy(builder::build)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("maxBatchBytes")
        .hasMessageContaining("election timeout PT")
        .hasMessageContaining("append timeout PT")
        .hasMessageContaining("heartbeat interval");
  }

  /** Regression: four times the limit overflowed from 2^61 upward, so no append was accepted. */
  @Test
  void shouldAcceptTheMaximumInFlightBytesAndRejectMore() {
    long most = 1L << 40;
    LogOptions.Builder builder = TestCluster.fast().maxInFlightBytes(most);
    try (TestCluster single = TestCluster.started(1, builder.build())) {
      Producer producer = get(single.log("n1").producer("p"));
      for (int i = 0; i < 10; i++) {
        assertAppended(i, get(producer.append(bytes("" + i))));
      }
    }
    for (long tooMuch : List.of(most + 1, 1L << 61, Long.MAX_VALUE)) {
      assertThatThrownBy(builder.maxInFlightBytes(tooMuch)::build)
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("maxInFlightBytes " + tooMuch)
          .hasMessageContaining("" + most);
    }
  }

  @Test
  void shouldHaveReleasedEverythingWhenAnyCloseReturns() throws Exception {
    for (int i = 0; i < 20; i++) {
      RaftLogNode node = cluster.start("n1");
      Thread other = new Thread(node::close, "test-other-closer");
      other.start();
      node.close();
      // then: the node can be restarted immediately
      cluster.start("n1");
      cluster.stop("n1");
      other.join();
    }
  }

  @Test
  void shouldRejectALogThatWasNotConfigured() {
    cluster.start("n1");
    assertThatThrownBy(() -> cluster.node("n1").log("other"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("node n1 has no log \"other\"")
        .extracting(Failure::of)
        .returns(Failure.Effect.NONE, Failure::effect)
        .returns(Failure.Retry.LATER, Failure::retry);
  }

  @Test
  void shouldNotAdviseARetryForAnInvalidLogName() {
    cluster.start("n1");
    assertThatThrownBy(() -> cluster.node("n1").log("no log"))
        .hasMessageStartingWith("log id must be")
        .extracting(Failure::of)
        .returns(Failure.Retry.NEVER, Failure::retry);
  }

  @Test
  void shouldHandLeadershipOverBeforeItCloses() {
    // given
    Duration electionTimeout = Duration.ofSeconds(5);
    LogOptions patient = TestCluster.fast().electionTimeout(electionTimeout).build();
    try (TestCluster calm = TestCluster.of(3, patient)) {
      calm.startAll();
      String leader = calm.awaitLeader();
      // when
      long start = System.nanoTime();
      calm.stop(leader);
      calm.awaitLeader();
      // then: there is a new leader before the election timeout
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(electionTimeout);
      assertAppended(0, get(calm.log(calm.other(leader)).append("p", 0, bytes("x"))));
    }
  }

  @Test
  void shouldContinueWhenTheFirstLeaderIsKilledAsSoonAsItIsKnown() {
    for (int round = 0; round < 10; round++) {
      try (TestCluster fresh = TestCluster.of(3, TestCluster.FAST)) {
        // given
        fresh.startAll();
        AtomicReference<String> leader = new AtomicReference<>();
        await()
            .atMost(SOON)
            .pollDelay(Duration.ZERO)
            .pollInterval(Duration.ofMillis(1))
            .until(
                () -> {
                  fresh.members().stream()
                      .flatMap(id -> fresh.log(id).status().leader().stream())
                      .forEach(id -> leader.set(id.value()));
                  return leader.get() != null;
                });
        // when
        fresh.kill(leader.get());
        // then
        RaftLog survivor = fresh.log(fresh.other(leader.get()));
        assertAppended(0, get(survivor.append("p", 0, bytes("x"))));
      }
    }
  }

  @Test
  void shouldGiveEveryPendingFutureOneOutcomeWhenClosed() {
    // given: no majority can commit an append
    cluster.startAll();
    String leader = cluster.awaitLeader();
    cluster.others(leader).forEach(id -> cluster.network.isolate(id));
    AtomicInteger outcomes = new AtomicInteger();
    List<CompletableFuture<?>> futures = new ArrayList<>();
    ReadOptions linearizable = ReadOptions.DEFAULT.withConsistency(Consistency.LINEARIZABLE);
    for (int i = 0; i < 1000; i++) {
      futures.add(cluster.log(leader).append("p" + i % 7, i / 7, bytes("" + i)));
      futures.add(cluster.log(leader).read(0, linearizable));
    }
    for (CompletableFuture<?> future : futures) {
      var unused = future.whenComplete((value, thrown) -> outcomes.incrementAndGet());
    }
    RaftLog log = cluster.log(leader);
    // when
    cluster.stop(leader);
    // then
    futures.forEach(future -> failure(future, RaftLogException.class));
    await().atMost(SOON).until(() -> outcomes.get() == 2000);
    // and: later calls are rejected
    assertThat(failure(log.append("p", 0, bytes("x")), NodeClosedException.class).fate())
        .isEqualTo(RaftLogException.Fate.NOT_APPENDED);
    failure(log.read(0), NodeClosedException.class);
    failure(log.read(0, linearizable), NodeClosedException.class);
    assertThat(log.status().role()).isEqualTo(LogStatus.Role.CLOSED);
  }

  /** Regression: close() returned while futures were still queued behind a slow callback. */
  @Test
  void shouldCompleteAllFuturesBeforeCloseReturnsDespiteASlowCallback() {
    // given: appends that cannot be committed, the first of which has a slow callback
    cluster.startAll();
    String leader = cluster.awaitLeader();
    cluster.others(leader).forEach(id -> cluster.network.isolate(id));
    List<CompletableFuture<?>> futures = new ArrayList<>();
    CountDownLatch gate = cluster.gate();
    futures.add(cluster.log(leader).append("p", 0, bytes("0")));
    var unused = futures.get(0).whenComplete((value, thrown) -> awaitGate(gate));
    for (int i = 1; i < 100; i++) {
      futures.add(cluster.log(leader).append("p", i, bytes("" + i)));
    }
    CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(gate::countDown);
    // when
    cluster.stop(leader);
    // then
    assertThat(futures).allMatch(CompletableFuture::isDone);
  }

  /**
   * Regression: queued disk reads outlived close(), found the executor shut down, and completed on
   * a foreign thread.
   */
  @Test
  void shouldCompleteStorageReadsBeforeCloseReturns() {
    // given
    LogOptions noCache = TestCluster.fast().cacheBytes(0).build();
    try (TestCluster single = TestCluster.started(1, noCache)) {
      for (int i = 0; i < 100; i++) {
        get(single.log("n1").append("p", i, new byte[100_000]));
      }
      Queue<String> threads = new ConcurrentLinkedQueue<>();
      List<CompletableFuture<?>> reads = new ArrayList<>();
      for (int i = 0; i < 1_000; i++) {
        reads.add(
            single
                .log("n1")
                .read(i % 100)
                .handle((read, thrown) -> threads.add(Thread.currentThread().getName())));
      }
      // when
      single.stop("n1");
      // then
      assertThat(reads).allMatch(CompletableFuture::isDone);
      String caller = Thread.currentThread().getName();
      assertThat(threads).allMatch(name -> name.equals(caller) || name.startsWith("raftlog-"));
    }
  }

  @Test
  @Timeout(60)
  void shouldCloseTwiceAndFromSeveralThreadsAndWhenInterrupted() throws Exception {
    // given
    cluster.startAll();
    cluster.awaitLeader();
    RaftLogNode node = cluster.node("n1");
    // when
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      Thread thread =
          new Thread(
              () -> {
                Thread.currentThread().interrupt();
                node.close();
              });
      thread.start();
      threads.add(thread);
    }
    for (Thread thread : threads) {
      thread.join();
    }
    node.close();
    cluster.stop("n1");
    // then
    cluster.start("n1");
    cluster.awaitLeader();
  }

  @Test
  void shouldCloseWhenCalledByACallback() {
    // given
    cluster.startAll();
    RaftLogNode node = cluster.node("n2");
    // when
    CompletableFuture<Void> closed = cluster.log("n2").read(0, LONG_POLL).thenRun(node::close);
    assertAppended(0, get(cluster.log("n1").append("p", 0, bytes("x"))));
    // then
    get(closed);
    assertThat(node.log(LOG).status().role()).isEqualTo(LogStatus.Role.CLOSED);
  }

  @Test
  void shouldLetAThreadWaitUntilItIsClosed() throws Exception {
    // given
    RaftLogNode node = cluster.start("n1");
    CountDownLatch returned = new CountDownLatch(1);
    Thread main =
        new Thread(
            () -> {
              assertThatCode(node::awaitClosed).doesNotThrowAnyException();
              returned.countDown();
            },
            "test-main");
    main.start();
    await().atMost(SOON).until(() -> main.getState() == Thread.State.WAITING);
    assertThat(returned.getCount()).isOne();
    // when
    cluster.stop("n1");
    // then: the waiting call returns, and so does a later call
    assertThat(returned.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
    node.awaitClosed();
  }

  @Test
  void shouldInterruptAThreadThatWaitsUntilItIsClosed() {
    // given
    RaftLogNode node = cluster.start("n1");
    CompletableFuture<Throwable> thrown = new CompletableFuture<>();
    Thread main = new Thread(() -> thrown.complete(catchThrowable(node::awaitClosed)), "test-main");
    main.start();
    await().atMost(SOON).until(() -> main.getState() == Thread.State.WAITING);
    // when
    main.interrupt();
    // then
    assertThat(get(thrown)).isInstanceOf(InterruptedException.class);
  }

  @Test
  void shouldNotWaitUntilItIsClosedOnAnInterruptedThread() {
    RaftLogNode node = cluster.start("n1");
    Thread.currentThread().interrupt();
    assertThatThrownBy(node::awaitClosed).isInstanceOf(InterruptedException.class);
  }

  @Test
  void shouldContinueWhenCallbacksThrow() {
    // given
    cluster.startAll();
    RaftLog log = cluster.log("n1");
    // when
    for (int i = 0; i < 50; i++) {
      var unused =
          log.append("p", i, bytes("" + i))
              .thenAccept(
                  result -> {
                    throw new IllegalStateException("thrown by a user's callback");
                  });
    }
    // then
    assertAppended(50, get(log.append("p", 50, bytes("50"))));
  }

  @Test
  void shouldServeTheLogWhileACallbackBlocks() {
    // given
    cluster.startAll();
    CountDownLatch gate = cluster.gate();
    var unused = cluster.log("n1").read(0, LONG_POLL).thenRun(() -> awaitGate(gate));
    assertAppended(0, get(cluster.log("n2").append("p", 0, bytes("0"))));
    // when, then: other nodes are not delayed, and the blocked node keeps replicating
    for (int i = 1; i < 20; i++) {
      assertThat(get(cluster.log("n2").append("p", i, bytes("" + i))).offset()).isEqualTo(i);
    }
    await().atMost(SOON).until(() -> cluster.log("n1").status().endOffset() == 20);
    gate.countDown();
  }

  @Test
  void shouldCompleteFuturesEvenIfTheGivenExecutorRejectsOrThrows() {
    // given
    ExecutorService executor = Executors.newSingleThreadExecutor();
    cluster.put(
        "n1", cluster.builder("n1").log(LOG, TestCluster.FAST).callbackExecutor(executor).start());
    cluster.put(
        "n2",
        cluster
            .builder("n2")
            .log(LOG, TestCluster.FAST)
            .callbackExecutor(
                task -> {
                  throw new IllegalStateException("thrown by a user's executor");
                })
            .start());
    cluster.startAll();
    get(cluster.log("n1").append("p", 0, bytes("0")));
    // when
    executor.shutdown();
    // then
    assertAppended(1, get(cluster.log("n1").append("p", 1, bytes("1"))));
    assertAppended(2, get(cluster.log("n2").append("p", 2, bytes("2"))));
  }

  @Test
  void shouldLeaveNothingBehindWhenItCannotStart() {
    // given
    cluster.start("n1");
    Set<Thread> before = threadsOf("n1");
    // when
    for (int i = 0; i < 10; i++) {
      assertThatThrownBy(() -> cluster.builder("n1").log(LOG, TestCluster.FAST).start())
          .isInstanceOfSatisfying(
              NodeStartException.class,
              e -> assertThat(e.reason()).isEqualTo(NodeStartException.Reason.DIRECTORY_LOCKED));
    }
    // then
    await().atMost(SOON).until(() -> before.containsAll(threadsOf("n1")));
    cluster.start("n2");
    cluster.start("n3");
    assertAppended(0, get(cluster.log("n1").append("p", 0, bytes("x"))));
  }

  /** Regression: the second node's failed start closed the first node's storage and transport. */
  @Test
  void shouldNotCloseAStorageOrTransportThatAnotherNodeUses() {
    // given
    NodeStorage storage = new MemoryStorage();
    Transport transport = cluster.network.transport();
    cluster.put("n1", shared(storage, transport).start());
    // when
    assertThatThrownBy(shared(storage, cluster.network.transport())::start)
        .isInstanceOf(RuntimeException.class);
    assertThatThrownBy(shared(new MemoryStorage(), transport)::start)
        .isInstanceOf(RuntimeException.class);
    assertThatThrownBy(shared(storage, transport)::start).isInstanceOf(RuntimeException.class);
    // then
    cluster.startAll();
    assertAppended(0, get(cluster.log("n1").append("p", 0, bytes("x"))));
    await().atMost(SOON).until(() -> cluster.log("n2").status().endOffset() == 1);
    cluster.stop("n2");
    assertAppended(1, get(cluster.log("n1").append("p", 1, bytes("y"))));
  }

  private RaftLogNode.Builder shared(NodeStorage storage, Transport transport) {
    return cluster.builder("n1").storage(storage).transport(transport).log(LOG, TestCluster.FAST);
  }

  @Test
  void shouldLeaveNoThreadsWhenStartedAndClosedOften() {
    for (int i = 0; i < 20; i++) {
      cluster.startAll();
      if (i % 5 == 0) {
        get(cluster.log("n1").append("p", i / 5, bytes("x")));
      }
      cluster.members().forEach(cluster::stop);
    }
    await()
        .atMost(SOON)
        .untilAsserted(() -> cluster.members().forEach(id -> assertThat(threadsOf(id)).isEmpty()));
  }

  @Test
  void shouldServeASingleNodeWithoutWaiting() {
    // given: heartbeats so rare that it takes minutes if appends wait for them
    LogOptions rareHeartbeats =
        TestCluster.fast()
            .heartbeatInterval(Duration.ofSeconds(1))
            .electionTimeout(Duration.ofSeconds(3))
            .build();
    try (TestCluster single = TestCluster.started(1, rareHeartbeats)) {
      // when
      long start = System.nanoTime();
      for (int i = 0; i < 200; i++) {
        assertAppended(i, get(single.log("n1").append("p", i, bytes("" + i))));
      }
      // then: waiting for a heartbeat at each append would have taken 200 seconds
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(100));
    }
  }

  private static void awaitGate(CountDownLatch gate) {
    try {
      gate.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static Set<Thread> threadsOf(String id) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("raftlog-" + id))
        .collect(Collectors.toSet());
  }
}
