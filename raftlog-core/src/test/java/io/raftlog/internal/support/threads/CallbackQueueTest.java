package io.raftlog.internal.support.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.NodeId;
import io.raftlog.internal.shared.ThreadSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that another thread takes over when a callback blocks. The watchdog uses virtual time. */
@Tag("jdk")
class CallbackQueueTest {
  private static final Duration SOON = Duration.ofSeconds(20);
  private static final long TICK = CallbackQueue.WATCH_NANOS;

  private final AtomicBoolean ended = new AtomicBoolean();
  private final CallbackQueue callbacks =
      new CallbackQueue(new NodeId("n1"), () -> ended.set(true), new ThreadSet());
  private final List<Integer> ran = Collections.synchronizedList(new ArrayList<>());
  private final CompletableFuture<Void> joined = new CompletableFuture<>();
  private final CountDownLatch blocking = new CountDownLatch(1);
  private long nowNanos;

  @AfterEach
  void close() {
    joined.complete(null);
    callbacks.close();
    callbacks.awaitEnd();
    assertThat(ended).isTrue();
  }

  private void join() {
    blocking.countDown();
    joined.join();
  }

  private List<Runnable> tasks(int from, int to) {
    return IntStream.range(from, to).<Runnable>mapToObj(i -> () -> ran.add(i)).toList();
  }

  private static List<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  /** Advances the watchdog's virtual time while a callback is blocked in {@code join}. */
  private void pass(long nanos) {
    await().atMost(SOON).until(() -> blocking.getCount() == 0 && isJoining());
    for (long end = nowNanos + nanos; nowNanos < end; ) {
      nowNanos += TICK;
      callbacks.watch(nowNanos);
    }
  }

  private boolean isJoining() {
    return joined.getNumberOfDependents() > 0
        && Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> thread.getName().startsWith("raftlog-n1-callbacks"))
            .anyMatch(thread -> thread.getState() == Thread.State.WAITING);
  }

  @Test
  void shouldRunLaterCallbacksInOrderWhenACallbackBlocksOnThem() {
    // given: the first callback waits for the last, which is queued in a later batch
    List<Runnable> tasks = new ArrayList<>();
    tasks.add(this::join);
    tasks.addAll(tasks(0, 5));
    callbacks.executeAll(tasks);
    callbacks.executeAll(tasks(5, 9));
    callbacks.execute(() -> ran.add(9));
    callbacks.execute(() -> joined.complete(null));
    // when
    pass(CallbackQueue.MAX_BLOCK_NANOS);
    assertThat(ran).isEmpty();
    pass(TICK);
    // then
    await().atMost(SOON).until(joined::isDone);
    assertThat(ran).isEqualTo(numbers(10));
  }

  @Test
  void shouldLogWhereTheCallbackBlocksAndWhatToDo() {
    try (ErrorOutput log = new ErrorOutput()) {
      // given
      callbacks.executeAll(List.of(this::join, () -> ran.add(0)));
      // when
      pass(CallbackQueue.MAX_BLOCK_NANOS + TICK);
      // then
      assertThat(log.text())
          .contains("WARN", "node=n1 a callback blocks thread raftlog-n1-callbacks-1")
          .contains("CallbackQueueTest.join", "thenCompose", "callbackExecutor");
    }
  }

  @Test
  void shouldRunOneAtATimeAgainWhenTheBlockedCallbackHasEnded() {
    // given
    callbacks.executeAll(List.of(this::join, () -> joined.complete(null)));
    pass(CallbackQueue.MAX_BLOCK_NANOS + TICK);
    await().atMost(SOON).until(joined::isDone);
    // when
    AtomicInteger running = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    for (int i = 0; i < 1_000; i++) {
      int number = i;
      callbacks.execute(
          () -> {
            most.accumulateAndGet(running.incrementAndGet(), Math::max);
            ran.add(number);
            running.decrementAndGet();
          });
    }
    // then
    await().atMost(SOON).until(() -> ran.size() == 1_000);
    assertThat(ran).isEqualTo(numbers(1_000));
    assertThat(most).hasValue(1);
  }

  @Test
  void shouldUnblockManyCallbacksThatWaitForTheLastOne() {
    // given
    int count = 50;
    AtomicInteger done = new AtomicInteger();
    for (int i = 0; i < count; i++) {
      callbacks.execute(
          () -> {
            joined.join();
            done.incrementAndGet();
          });
    }
    callbacks.execute(() -> joined.complete(null));
    // when
    await()
        .atMost(SOON)
        .pollInterval(Duration.ofMillis(1))
        .until(
            () -> {
              nowNanos += TICK;
              callbacks.watch(nowNanos);
              return joined.isDone();
            });
    // then
    await().atMost(SOON).until(() -> done.get() == count);
  }

  /** A busy callback finishes without help, and callbacks may rely on running one at a time. */
  @Test
  void shouldNotOvertakeACallbackThatComputes() {
    // given
    AtomicBoolean computes = new AtomicBoolean(true);
    callbacks.executeAll(
        List.of(
            () -> {
              blocking.countDown();
              while (computes.get()) {
                Thread.onSpinWait();
              }
              ran.add(0);
            },
            () -> ran.add(1)));
    await().atMost(SOON).until(() -> blocking.getCount() == 0);
    // when
    for (int i = 0; i < 100; i++) {
      nowNanos += TICK;
      callbacks.watch(nowNanos);
    }
    assertThat(ran).isEmpty();
    computes.set(false);
    // then
    await().atMost(SOON).until(() -> ran.size() == 2);
    assertThat(ran).isEqualTo(numbers(2));
  }

  @Test
  void shouldNotReplaceABlockedThreadUntilAnotherCallbackIsQueued() {
    // given
    callbacks.execute(this::join);
    pass(100 * CallbackQueue.MAX_BLOCK_NANOS);
    // when: a callback is queued behind the blocked one, it waits for the next watchdog tick
    callbacks.execute(() -> ran.add(0));
    assertThat(ran).isEmpty();
    pass(TICK);
    // then
    await().atMost(SOON).until(() -> ran.size() == 1);
    assertThat(joined).isNotDone();
  }

  @Test
  void shouldRunAllCallbacksOnCloseEvenIfOneNeverReturns() {
    // given
    callbacks.executeAll(List.of(this::join, () -> ran.add(0), () -> joined.complete(null)));
    await().atMost(SOON).until(() -> blocking.getCount() == 0);
    // when
    callbacks.close();
    callbacks.awaitEnd();
    // then
    assertThat(ran).isEqualTo(numbers(1));
    assertThat(ended).isTrue();
  }
}
