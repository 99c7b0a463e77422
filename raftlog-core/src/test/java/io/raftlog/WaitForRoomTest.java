package io.raftlog;

import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code whenRoom}, which blocks a caller until the log has capacity for its append. */
@Tag("slow")
class WaitForRoomTest {
  private static final LogOptions NARROW = TestCluster.calm().maxInFlightAppends(10).build();

  private final TestCluster cluster = TestCluster.started(1, NARROW);
  private final RaftLog log = cluster.log("n1");

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Runs a call on a new thread, and returns once that thread is blocked. */
  private static <T> FutureTask<T> waiting(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    Thread thread = new Thread(task, "test-caller");
    thread.start();
    await().atMost(SOON).until(() -> thread.getState() == Thread.State.TIMED_WAITING);
    return task;
  }

  private void fill() {
    fill("p");
  }

  private void fill(String producerId) {
    cluster.stored("n1").hang();
    for (int i = 0; i < 10; i++) {
      assertThat(log.append(producerId, i, bytes("" + i))).isNotDone();
    }
  }

  @Test
  void shouldAppendWhenThereIsCapacity() throws Exception {
    // given
    fill();
    failure(log.append("p", 10, bytes("10")), BackpressureException.class);
    AtomicInteger calls = new AtomicInteger();
    FutureTask<AppendResult> appended =
        waiting(
            () ->
                get(
                    log.whenRoom(
                        () -> {
                          calls.incrementAndGet();
                          return log.append("p", 10, bytes("10"));
                        })));
    assertThat(appended).isNotDone();
    // when
    cluster.stored("n1").resume();
    // then
    assertThat(appended.get().offset()).isEqualTo(10);
    assertThat(calls.get()).isGreaterThan(1);
  }

  @Test
  void shouldKeepAProducersOrderUnderBackpressure() throws Exception {
    // given
    Producer producer = get(log.producer("p"));
    List<CompletableFuture<AppendResult>> appends = new ArrayList<>();
    // when
    for (int i = 0; i < 5_000; i++) {
      byte[] payload = bytes("" + i);
      appends.add(producer.whenRoom(() -> producer.append(payload)));
    }
    // then
    assertThat(appends.stream().map(append -> get(append).offset()))
        .containsExactlyElementsOf(LongStream.range(0, 5_000).boxed().toList());
    assertThat(cluster.readAll("n1").get(4_999)).isEqualTo("p:4999=4999");
  }

  @Test
  void shouldStoreEverySentRecordInOrderDespiteAnOutage() throws Exception {
    // given
    Producer producer = get(log.producer("p"));
    fill("other");
    // when
    FutureTask<Void> export =
        waiting(
            () -> {
              for (int i = 0; i < 100; i += 4) {
                var unused = producer.send(bytes("" + i));
                unused = producer.sendMessages(List.of(Message.of(bytes("" + (i + 1)))));
                unused = producer.send(Message.ofText("" + (i + 2)));
                unused = producer.sendMessages(List.of(Message.ofText("" + (i + 3))));
              }
              return producer.flush().get();
            });
    cluster.stored("n1").resume();
    export.get();
    // then
    assertThat(cluster.readAll("n1").subList(10, 110))
        .containsExactlyElementsOf(
            LongStream.range(0, 100).mapToObj(i -> "p:" + i + "=" + i).toList());
  }

  @Test
  void shouldServeManyProducersThatWait() throws Exception {
    // given
    List<FutureTask<Long>> producers = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      Producer producer = get(log.producer("p" + i));
      FutureTask<Long> task =
          new FutureTask<>(
              () -> {
                for (int n = 0; n < 200; n++) {
                  var unused = producer.whenRoom(() -> producer.append(bytes("x")));
                }
                producer.flush().join();
                return producer.lastSequence();
              });
      producers.add(task);
    }
    // when
    producers.forEach(task -> new Thread(task, "test-producer").start());
    // then
    for (FutureTask<Long> task : producers) {
      assertThat(task.get()).isEqualTo(199);
    }
    assertThat(log.status().endOffset()).isEqualTo(20 * 200);
  }

  @Test
  void shouldAppendInTheOrderInWhichCallersBeganToWait() throws Exception {
    // given
    fill();
    List<Integer> order = Collections.synchronizedList(new ArrayList<>());
    List<FutureTask<CompletableFuture<AppendResult>>> callers = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      int caller = i;
      FutureTask<CompletableFuture<AppendResult>> task =
          new FutureTask<>(
              () ->
                  log.whenRoom(
                      () -> {
                        CompletableFuture<AppendResult> append =
                            log.append("caller" + caller, 0, bytes("x"));
                        if (!append.isCompletedExceptionally()) {
                          order.add(caller);
                        }
                        return append;
                      }));
      Thread thread = new Thread(task, "test-caller");
      thread.start();
      await()
          .atMost(SOON)
          .until(
              () ->
                  thread.getState() == Thread.State.WAITING
                      || thread.getState() == Thread.State.TIMED_WAITING);
      callers.add(task);
    }
    // when
    cluster.stored("n1").resume();
    // then
    for (FutureTask<CompletableFuture<AppendResult>> task : callers) {
      get(task.get());
    }
    assertThat(order).containsExactly(0, 1, 2, 3, 4);
  }

  @Test
  void shouldEndTheWaitWhenTheNodeCloses() throws Exception {
    LogOptions narrow = TestCluster.fast().maxInFlightAppends(1).build();
    try (TestCluster three = TestCluster.started(3, narrow)) {
      // given: an in-flight append that cannot be committed
      String leader = three.awaitLeader();
      RaftLog cutOff = three.log(leader);
      three.others(leader).forEach(three.network::isolate);
      CompletableFuture<AppendResult> inFlight = cutOff.append("p", 0, bytes("0"));
      FutureTask<NodeClosedException> refused =
          waiting(
              () ->
                  failure(
                      cutOff.whenRoom(() -> cutOff.append("p", 1, bytes("1"))),
                      NodeClosedException.class));
      assertThat(inFlight).isNotDone();
      // when
      three.stop(leader);
      // then
      assertThat(refused.get().fate()).isEqualTo(RaftLogException.Fate.NOT_APPENDED);
    }
  }

  @Test
  void shouldAppendNothingWhenInterrupted() throws Exception {
    // given
    fill();
    Thread.currentThread().interrupt();
    // when, then
    assertThatThrownBy(() -> log.whenRoom(() -> log.append("p", 10, bytes("10"))))
        .isInstanceOf(InterruptedException.class);
    cluster.stored("n1").resume();
    // a duplicate, to wait for the earlier appends
    get(log.whenRoom(() -> log.append("p", 9, bytes("9"))));
    assertThat(log.status().endOffset()).isEqualTo(10);
  }

  @Test
  void shouldRefuseToWaitInACallback() {
    CompletableFuture<Void> waited =
        log.read(0, ReadOptions.DEFAULT.withWaitFor(Duration.ofMinutes(1)))
            .thenAccept(
                result -> {
                  try {
                    var unused =
                        log.whenRoom(
                            () ->
                                CompletableFuture.failedFuture(new BackpressureException("full")));
                  } catch (InterruptedException e) {
                    throw new IllegalArgumentException(e);
                  }
                });
    get(log.append("p", 0, bytes("0")));
    assertThatThrownBy(waited::join)
        .hasCauseInstanceOf(IllegalStateException.class)
        .hasMessageContaining("append without whenRoom");
  }
}
