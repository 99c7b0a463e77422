package io.raftlog.internal.support.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.raftlog.BackpressureException;
import io.raftlog.internal.handles.CapacityWaiters;
import io.raftlog.internal.shared.ThreadSet;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SharedCallbacksTest {
  private static final Duration SOON = Duration.ofSeconds(20);

  private final List<Integer> ran = Collections.synchronizedList(new ArrayList<>());

  private static SharedCallbacks on(Executor executor) {
    return new SharedCallbacks(executor, new ThreadSet());
  }

  private List<Runnable> tasks(int from, int to) {
    return IntStream.range(from, to).<Runnable>mapToObj(i -> () -> ran.add(i)).toList();
  }

  private static List<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  @Test
  void shouldKeepTheOrderAcrossBatchesOnOneThread() {
    // given: an executor that only queues its tasks
    Queue<Runnable> given = new ArrayDeque<>();
    SharedCallbacks callbacks = on(given::add);
    // when
    callbacks.executeAll(tasks(0, 10));
    callbacks.execute(() -> ran.add(10));
    callbacks.executeAll(tasks(11, 20));
    assertThat(given).hasSize(3);
    for (Runnable next = given.poll(); next != null; next = given.poll()) {
      next.run();
    }
    // then
    assertThat(ran).isEqualTo(numbers(20));
  }

  @Test
  void shouldNotRecurseWithADirectExecutor() {
    SharedCallbacks callbacks = on(Runnable::run);
    callbacks.executeAll(tasks(0, 100_000));
    assertThat(ran).isEqualTo(numbers(100_000));
  }

  @Test
  void shouldRunEverythingOnceEvenIfTheExecutorRejects() {
    AtomicInteger done = new AtomicInteger();
    SharedCallbacks callbacks =
        on(
            task -> {
              throw new RejectedExecutionException();
            });
    callbacks.executeAll(
        IntStream.range(0, 1_000).<Runnable>mapToObj(i -> done::incrementAndGet).toList());
    await().atMost(SOON).until(() -> done.get() == 1_000);
  }

  /** Regression: the callbacks stayed queued, were submitted again, and released capacity twice. */
  @Test
  void shouldRunEverythingOnceEvenIfThereIsNoMemoryToHandItOver() {
    // given
    AtomicInteger tries = new AtomicInteger();
    SharedCallbacks callbacks =
        on(
            task -> {
              if (tries.incrementAndGet() == 1) {
                throw new OutOfMemoryError("Java heap space");
              }
              task.run();
            });
    // when
    callbacks.executeAll(tasks(0, 10));
    // then
    await().atMost(SOON).until(() -> ran.size() >= 10);
    assertThat(ran).containsExactlyInAnyOrderElementsOf(numbers(10));
  }

  /**
   * Regression: each call added an executor task that lived for as long as any callback was queued.
   */
  @Test
  void shouldSubmitNoMoreExecutorTasksThanThereAreCallbacks() {
    // given: a permanent backlog of callbacks
    int backlog = 10;
    Queue<Runnable> given = new ArrayDeque<>();
    SharedCallbacks callbacks = on(given::add);
    callbacks.executeAll(tasks(0, backlog));
    // when, then
    for (int i = backlog; i < 1_000; i++) {
      callbacks.executeAll(tasks(i, i + 1));
      given.remove().run();
      assertThat(given).hasSizeLessThanOrEqualTo(backlog + 1);
    }
  }

  /**
   * This happens when the executor's only thread waits for a future that a queued task completes.
   */
  @Test
  void shouldLogThatTheExecutorRunsNothing() {
    try (ErrorOutput log = new ErrorOutput()) {
      // given
      Queue<Runnable> given = new ArrayDeque<>();
      SharedCallbacks callbacks = on(given::add);
      callbacks.executeAll(tasks(0, 2));
      callbacks.watch(0);
      callbacks.watch(CallbackQueue.MAX_BLOCK_NANOS - 1);
      assertThat(log.text()).doesNotContain("callbackExecutor");
      // when
      callbacks.watch(CallbackQueue.MAX_BLOCK_NANOS);
      // then
      assertThat(log.text()).contains("WARN", "callbackExecutor has run nothing for 5 s");
    }
  }

  @Test
  void shouldRunCallbacksThatAShutDownExecutorDropped() {
    // given: the executor has accepted callbacks, but will never run them
    AtomicBoolean shutDown = new AtomicBoolean();
    SharedCallbacks callbacks =
        on(
            task -> {
              if (shutDown.get()) {
                throw new RejectedExecutionException();
              }
            });
    callbacks.executeAll(tasks(0, 5));
    callbacks.executeAll(tasks(5, 10));
    // when
    shutDown.set(true);
    callbacks.executeAll(tasks(10, 11));
    // then
    await().atMost(SOON).until(() -> ran.size() == 11);
  }

  @Test
  void shouldNotDelayOtherCallbacksBehindABlockedOne() {
    // given
    ExecutorService threads = Executors.newCachedThreadPool();
    SharedCallbacks callbacks = on(threads);
    CountDownLatch last = new CountDownLatch(1);
    CountDownLatch first = new CountDownLatch(1);
    // when
    callbacks.executeAll(
        List.of(
            () -> {
              awaitQuietly(last);
              first.countDown();
            },
            last::countDown));
    // then
    awaitQuietly(first);
    threads.shutdown();
  }

  @Test
  void shouldRunABurstInAFewTurns() {
    Queue<Runnable> given = new ArrayDeque<>();
    tasks(0, 2_000).forEach(on(given::add)::execute);
    assertThat(given).hasSizeLessThan(10);

    for (int turn = 0; turn < 8; turn++) {
      given.remove().run();
    }

    assertThat(ran).isEqualTo(numbers(2_000));
  }

  @Test
  void shouldReplaceDroppedTurnsThatLaterTasksReliedOn() {
    Queue<Runnable> given = new ArrayDeque<>();
    SharedCallbacks callbacks = on(given::add);
    tasks(0, 10).forEach(callbacks::execute);
    given.clear();

    callbacks.watch(0);
    callbacks.watch(1);
    given.remove().run();

    assertThat(ran).isEqualTo(numbers(10));
  }

  @Test
  void shouldFailCallbacksThatWaitForCapacityOnAStalledExecutor() {
    ExecutorService threads = Executors.newFixedThreadPool(2);
    SharedCallbacks callbacks = on(threads);
    CapacityWaiters waiters = new CapacityWaiters();
    AtomicInteger failed = new AtomicInteger();
    Runnable send =
        () -> {
          assertThatIllegalStateException()
              .isThrownBy(
                  () ->
                      waiters
                          .await(
                              () ->
                                  CompletableFuture.failedFuture(new BackpressureException("full")))
                          .join());
          failed.incrementAndGet();
        };
    try {
      callbacks.executeAll(Collections.nCopies(1_000, send));

      // The last callback may keep waiting, because it leaves a thread free.
      await()
          .atMost(SOON)
          .until(
              () -> {
                callbacks.watch(0);
                return failed.get() >= 999;
              });
    } finally {
      threads.shutdownNow();
    }
  }

  private static void awaitQuietly(CountDownLatch gate) {
    await().atMost(SOON).until(() -> gate.getCount() == 0);
  }
}
