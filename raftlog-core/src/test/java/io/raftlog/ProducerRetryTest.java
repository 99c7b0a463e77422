package io.raftlog;

import static io.raftlog.TestCluster.LOG;
import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static io.raftlog.TestCluster.repeated;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.spi.StorageException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests a producer whose appends time out, and stay charged while it retries them. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class ProducerRetryTest {
  private static final int MAX_APPENDS = 100;
  private static final LogOptions TIGHT =
      TestCluster.calm()
          .appendTimeout(Duration.ofMillis(400))
          .maxInFlightAppends(MAX_APPENDS)
          .build();

  private final TestCluster cluster = TestCluster.of(3, TIGHT);
  private final ExecutorService executor = Executors.newSingleThreadExecutor();
  private final AtomicInteger tasks = new AtomicInteger();
  private final List<CompletableFuture<AppendResult>> appends = new ArrayList<>();

  @AfterEach
  void close() {
    cluster.close();
    executor.shutdown();
  }

  private void count(Runnable task) {
    tasks.incrementAndGet();
    executor.execute(task);
  }

  /** Returns a producer whose appends use the log's whole capacity, and cannot be stored. */
  private Producer overloadedProducer(String home) {
    Producer producer = repeated(() -> cluster.log(home).producer("p"));
    cluster.others(home).forEach(id -> cluster.stored(id).hang());
    for (int i = 0; i < MAX_APPENDS; i++) {
      appends.add(producer.append(bytes("x")));
    }
    assertThat(appends).noneMatch(CompletableFuture::isDone);
    return producer;
  }

  /** Regression: each timeout freed capacity for new appends, until the heap was full. */
  @Test
  void shouldFreeNoCapacityWhenAnAttemptTimesOut() {
    cluster.startAll();
    String home = cluster.awaitLeader();
    Producer other = repeated(() -> cluster.log(home).producer("other"));
    Producer producer = overloadedProducer(home);

    await()
        .pollInterval(Duration.ofMillis(5))
        .during(TIGHT.appendTimeout().multipliedBy(3))
        .atMost(SOON)
        .until(
            () ->
                producer.append(bytes("x")).isCompletedExceptionally()
                    && other.append(bytes("x")).isCompletedExceptionally());

    cluster.others(home).forEach(id -> cluster.stored(id).resume());
    assertThat(appends).map(append -> get(append).offset()).last().isEqualTo(MAX_APPENDS - 1L);
    assertThat(get(other.append(bytes("x"))).offset()).isEqualTo(MAX_APPENDS);
  }

  /** Regression: each rejection scheduled an additional retry, so the retries multiplied. */
  @Test
  void shouldHaveOneRetryAtATimeHoweverManyAppendsWait() {
    // given
    for (String id : cluster.members()) {
      cluster.put(id, cluster.builder(id).log(LOG, TIGHT).callbackExecutor(this::count).start());
    }
    String home = cluster.awaitLeader();
    Producer unused = overloadedProducer(home);
    // when
    long begin = System.nanoTime();
    int before = tasks.get();
    await()
        .during(Duration.ofSeconds(2))
        .atMost(SOON)
        .until(() -> appends.stream().noneMatch(CompletableFuture::isDone));
    double count = tasks.get() - before;
    double seconds = (System.nanoTime() - begin) / 1e9;
    // then: the only tasks are 100 timeouts every 400 ms
    assertThat(count / seconds).isLessThan(500);
    cluster.others(home).forEach(id -> cluster.stored(id).resume());
    appends.forEach(TestCluster::get);
  }

  /** Regression: pending appends failed on the thread that closed the producer. */
  @Test
  void shouldFailPendingAppendsOnTheCallbackThread() {
    // given
    cluster.startAll();
    String home = cluster.awaitLeader();
    Producer producer = overloadedProducer(home);
    Queue<String> threads = new ConcurrentLinkedQueue<>();
    List<CompletableFuture<?>> completions = new ArrayList<>();
    for (CompletableFuture<AppendResult> append : appends) {
      completions.add(
          append.handle((result, thrown) -> threads.add(Thread.currentThread().getName())));
    }
    // when
    producer.close();
    cluster.others(home).forEach(id -> cluster.stored(id).resume());
    // then
    completions.forEach(TestCluster::get);
    assertThat(threads).allMatch(name -> name.startsWith("raftlog-" + home + "-callbacks"));
  }

  /** Regression: pending appends failed up to 50 ms after close() had returned. */
  @Test
  void shouldFailPendingAppendsBeforeTheNodeIsClosed() {
    // given
    cluster.startAll();
    String home = cluster.awaitLeader();
    Producer unused = overloadedProducer(home);
    // when
    cluster.stop(home);
    // then
    assertThat(appends).allMatch(CompletableFuture::isDone);
    for (CompletableFuture<AppendResult> append : appends) {
      failure(append, RaftLogException.class);
    }
  }

  /**
   * Regression: a stored append failed with the previous append's SequenceReusedException, which
   * wrongly implied that it was not in the log.
   */
  @Test
  void shouldNotReportAnotherAppendsSequenceReuseForAnUnknownOutcome() throws Exception {
    // given: a blocked callback, so that both appends are issued before either completes
    cluster.startAll();
    String home = cluster.awaitLeader();
    RaftLog log = cluster.log(home);
    Producer producer = repeated(() -> log.producer("p"));
    Duration timeout = SOON.multipliedBy(3);
    CountDownLatch gate = cluster.gate();
    CompletableFuture<Void> blocked =
        log.read(0, ReadOptions.DEFAULT.withWaitFor(timeout)).thenAccept(read -> pass(gate));
    RaftLog elsewhere = cluster.log(cluster.other(home));
    repeated(() -> elsewhere.append("p", 0, bytes("not by the producer")));
    await().atMost(SOON).until(() -> log.status().endOffset() == 1);
    cluster.others(home).forEach(id -> cluster.stored(id).hang());
    // when
    CompletableFuture<AppendResult> reused = producer.append(bytes("0"));
    CompletableFuture<AppendResult> doubtful = producer.append(bytes("1"));
    gate.countDown();
    // then
    get(blocked);
    failure(reused, SequenceReusedException.class);
    failure(doubtful, AppendOutcomeUnknownException.class);
    failure(producer.append(bytes("2")), SequenceReusedException.class);
  }

  /** Regression: an unsent append inherited the previous append's unknown outcome. */
  @Test
  void shouldReportUnsentAppendsAsNotAppended() {
    // given
    cluster.startAll();
    String home = cluster.awaitLeader();
    Producer producer = repeated(() -> cluster.log(home).producer("p"));
    cluster.stored(home).failWrites(() -> new StorageException("No space left on device", null));
    // when
    CompletableFuture<AppendResult> sent = producer.append(bytes("0"));
    // then
    assertThat(failure(sent, LogFailedException.class).fate())
        .isEqualTo(RaftLogException.Fate.UNKNOWN);
    assertThat(failure(producer.append(bytes("1")), LogFailedException.class).fate())
        .isEqualTo(RaftLogException.Fate.NOT_APPENDED);
  }

  private static void pass(CountDownLatch gate) {
    try {
      gate.await();
    } catch (InterruptedException e) {
      throw new AssertionError("unexpected interrupt", e);
    }
  }

  @Test
  void shouldResendTheOriginalBytesEvenIfTheCallerReusesItsArray() {
    cluster.startAll();
    String home = cluster.awaitLeader();
    RaftLog log = cluster.log(home);
    Producer producer = repeated(() -> log.producer("p"));
    List<String> others = cluster.others(home);
    others.forEach(cluster::stop);
    await().atMost(SOON).until(() -> log.status().leader().isEmpty());
    byte[] reused = bytes("a");

    appends.add(producer.appendMessages(List.of(Message.of(reused), Message.of(new byte[0]))));
    reused[0] = 'b';
    appends.add(producer.append(Message.of(reused).withKey(bytes("key"))));
    reused[0] = 'c';
    // Appends time out in the order of their calls.
    failure(log.append("later", 0, reused), NoLeaderException.class);
    others.forEach(cluster::start);
    appends.forEach(TestCluster::get);

    List<LogRecord> records = get(log.read(0, ReadOptions.DEFAULT)).records();
    assertThat(records)
        .map(LogRecord::payloadBytes)
        .containsExactly(bytes("a"), new byte[0], bytes("b"));
    assertThat(records.get(2).key()).isEqualTo(ByteBuffer.wrap(bytes("key")));
  }
}
