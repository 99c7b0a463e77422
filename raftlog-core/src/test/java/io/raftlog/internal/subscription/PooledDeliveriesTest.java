package io.raftlog.internal.subscription;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.NodeId;
import io.raftlog.internal.support.threads.ErrorOutput;
import io.raftlog.internal.support.threads.NodeTimer;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the thread pool that calls subscribers. */
@Tag("jdk")
class PooledDeliveriesTest {
  private static final Duration SOON = Duration.ofSeconds(20);
  private static final int MAX = 3;

  private final NodeTimer timer = new NodeTimer(new NodeId("n1"));
  private final PooledDeliveries deliveries =
      new PooledDeliveries(
          new NodeId("n1"), MAX, timer, PooledDeliveries.threadsOf(new NodeId("n1")));
  private final CountDownLatch gate = new CountDownLatch(1);
  private final AtomicInteger running = new AtomicInteger();
  private final AtomicInteger done = new AtomicInteger();

  @AfterEach
  void close() {
    gate.countDown();
    deliveries.shutdown();
    timer.shutdown();
  }

  private void block() {
    running.incrementAndGet();
    try {
      gate.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    done.incrementAndGet();
  }

  @Test
  void shouldGiveEveryTaskAThreadUpToTheBoundAndLetTheOthersWait() {
    // when
    for (int i = 0; i < MAX; i++) {
      deliveries.execute(this::block);
    }
    // then
    await().atMost(SOON).until(() -> running.get() == MAX);
    assertThat(deliveries.hasWaitingTasks()).isFalse();
    // when
    for (int i = 0; i < 10; i++) {
      deliveries.execute(this::block);
    }
    // then
    assertThat(deliveries.hasWaitingTasks()).isTrue();
    assertThat(running).hasValue(MAX);
    gate.countDown();
    await().atMost(SOON).until(() -> done.get() == MAX + 10);
    assertThat(deliveries.hasWaitingTasks()).isFalse();
  }

  @Test
  void shouldNotPassATasksContextClassLoaderToTheNextTask() {
    Set<ClassLoader> seen = ConcurrentHashMap.newKeySet();
    for (int i = 0; i < 2 * MAX; i++) {
      deliveries.execute(
          () -> {
            seen.add(Thread.currentThread().getContextClassLoader());
            Thread.currentThread().setContextClassLoader(new ClassLoader(null) {});
            block();
          });
    }

    gate.countDown();

    await().atMost(SOON).until(() -> done.get() == 2 * MAX);
    assertThat(seen).containsExactly(Thread.currentThread().getContextClassLoader());
  }

  @Test
  void shouldWarnWhenTasksKeepWaitingForAThread() {
    try (ErrorOutput output = new ErrorOutput()) {
      for (int i = 0; i < MAX + 2; i++) {
        deliveries.execute(this::block);
      }

      await().atMost(SOON).until(() -> output.text().contains("subscribers wait for a thread"));
      assertThat(output.text()).contains("node=n1", "occupy all 3 threads: waiting=2");
    }
  }

  /** Regression: a subscriber was never called again when a thread could not be started once. */
  @Test
  void shouldTryAgainWhenNoThreadCanBeStarted() {
    // given: creating a thread fails three times. The factory throws, because JDK 25's pool
    // bypasses an overridden Thread.start(), and the pool handles both failures alike
    AtomicInteger tries = new AtomicInteger();
    PooledDeliveries unlucky =
        new PooledDeliveries(
            new NodeId("n1"),
            1,
            timer,
            task -> {
              if (tries.incrementAndGet() <= 3) {
                throw new OutOfMemoryError("unable to create native thread");
              }
              return new Thread(task);
            });
    // when
    unlucky.execute(done::incrementAndGet);
    // then
    await().atMost(SOON).until(() -> done.get() == 1);
    assertThat(tries).hasValue(4);
    unlucky.shutdown();
  }

  @Test
  void shouldWakeOneThreadForABurstOfShortTasks() {
    AtomicInteger started = new AtomicInteger();
    PooledDeliveries pool =
        new PooledDeliveries(
            new NodeId("n1"),
            100,
            timer,
            task -> {
              started.incrementAndGet();
              return new Thread(
                  () -> {
                    block();
                    task.run();
                  });
            });
    CountDownLatch handled = new CountDownLatch(50);

    for (int i = 0; i < 50; i++) {
      pool.execute(handled::countDown);
    }

    assertThat(started).hasValue(1);
    assertThat(pool.hasWaitingTasks()).as("threads are scarce").isFalse();
    gate.countDown();
    await().atMost(SOON).until(() -> handled.getCount() == 0);
    pool.shutdown();
  }

  @Test
  void shouldUseOneThreadForTasksThatDoNotOverlap() {
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    for (int i = 1; i <= 20; i++) {
      int expected = i;
      deliveries.execute(
          () -> {
            threads.add(Thread.currentThread());
            done.incrementAndGet();
          });
      await().atMost(SOON).until(() -> done.get() == expected && isIdle(threads));
    }
    assertThat(threads).hasSize(1);
  }

  private static boolean isIdle(Set<Thread> threads) {
    return threads.stream().allMatch(thread -> thread.getState() == Thread.State.TIMED_WAITING);
  }

  /** Regression: on JDK 17, idle threads spun forever in about one of ten newly started pools. */
  @Test
  void shouldUseNoCpuWhileIdle() {
    // given
    List<PooledDeliveries> pools = new ArrayList<>();
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    for (int i = 0; i < 50; i++) {
      PooledDeliveries pool =
          new PooledDeliveries(
              new NodeId("idle"), MAX, timer, PooledDeliveries.threadsOf(new NodeId("idle")));
      pools.add(pool);
      for (int task = 0; task < 5 * MAX; task++) {
        pool.execute(
            () -> {
              threads.add(Thread.currentThread());
              done.incrementAndGet();
            });
      }
    }
    await().atMost(SOON).until(() -> done.get() == 50 * 5 * MAX && isIdle(threads));
    // when
    long before = cpuNanos(threads);
    long start = System.nanoTime();
    await().during(Duration.ofMillis(500)).atMost(SOON).until(() -> done.get() == 50 * 5 * MAX);
    // then
    double share = (double) (cpuNanos(threads) - before) / (System.nanoTime() - start);
    assertThat(share).isLessThan(0.1);
    pools.forEach(PooledDeliveries::shutdown);
  }

  private static long cpuNanos(Set<Thread> threads) {
    ThreadMXBean bean = ManagementFactory.getThreadMXBean();
    return threads.stream().mapToLong(thread -> bean.getThreadCpuTime(thread.getId())).sum();
  }

  @Test
  void shouldRunQueuedTasksAfterShutdownAndLaterTasksOnTheCallersThread() {
    // given
    for (int i = 0; i < MAX + 2; i++) {
      deliveries.execute(this::block);
    }
    // when
    deliveries.shutdown();
    Thread[] ranOn = new Thread[1];
    deliveries.execute(() -> ranOn[0] = Thread.currentThread());
    gate.countDown();
    // then
    assertThat(ranOn[0]).isSameAs(Thread.currentThread());
    await().atMost(SOON).until(() -> done.get() == MAX + 2);
  }
}
