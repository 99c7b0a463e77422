package io.raftlog.internal.support.threads;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.NodeId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NodeTimerTest {
  private final NodeTimer timer = new NodeTimer(new NodeId("timed"));
  private final AtomicInteger runs = new AtomicInteger();

  @AfterEach
  void shutDown() {
    timer.shutdown();
  }

  private void awaitEnd() throws Exception {
    CompletableFuture<Thread> found = new CompletableFuture<>();
    timer.execute(() -> found.complete(Thread.currentThread()), 0);
    Thread thread = found.get(30, SECONDS);
    timer.shutdown();
    thread.join(30_000);
    assertThat(thread.isAlive()).isFalse();
  }

  private void failTwice() {
    if (runs.incrementAndGet() <= 2) {
      throw new OutOfMemoryError("simulated");
    }
  }

  @Test
  void shouldRepeatAPeriodicTaskThatRanOutOfMemory() throws Exception {
    CountDownLatch succeeded = new CountDownLatch(1);
    timer.repeat(
        () -> {
          failTwice();
          succeeded.countDown();
        },
        1_000_000);

    assertThat(succeeded.await(30, SECONDS)).isTrue();
  }

  @Test
  void shouldRetryUntilTheTaskHasEnoughMemory() throws Exception {
    timer.executeWithRetry(this::failTwice, 0);
    awaitEnd();

    assertThat(runs).hasValue(3);
  }

  @Test
  void shouldNotRetryAnOrdinaryTask() throws Exception {
    timer.execute(this::failTwice, 0);
    awaitEnd();

    assertThat(runs).hasValue(1);
  }

  @Test
  void shouldNotWaitForADelayOnShutdown() throws Exception {
    timer.execute(runs::incrementAndGet, Long.MAX_VALUE);
    awaitEnd();

    assertThat(runs).hasValue(1);
  }

  @Test
  void shouldNotRunACancelledTask() throws Exception {
    CountDownLatch passed = new CountDownLatch(1);
    timer.execute(
        () -> {
          timer.repeat(runs::incrementAndGet, 1).run();
          timer.execute(passed::countDown, 1);
        },
        0);

    assertThat(passed.await(30, SECONDS)).isTrue();
    assertThat(runs).hasValue(0);
  }

  @Test
  void shouldRunDelayedTasksInOrderAndDropPeriodicTasksOnShutdown() throws Exception {
    List<Integer> order = new CopyOnWriteArrayList<>();
    timer.repeat(() -> order.add(-1), Long.MAX_VALUE);
    IntStream.range(0, 100).forEach(i -> timer.execute(() -> order.add(i), 20_000_000));
    awaitEnd();
    timer.execute(() -> order.add(100), Long.MAX_VALUE);

    assertThat(order).isEqualTo(IntStream.rangeClosed(0, 100).boxed().toList());
  }
}
