package io.raftlog.internal.support.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.internal.shared.ThreadSet;
import io.raftlog.internal.shared.Uninterruptibly;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RejectedCallbacksTest {
  private final AtomicInteger ran = new AtomicInteger();

  /** Regression: a task ran twice if the executor both queued it and threw an exception. */
  @Test
  void shouldRunATaskOnceIfTheExecutorQueuesItAndThrows() {
    // given
    List<Runnable> kept = new ArrayList<>();
    SharedCallbacks callbacks =
        new SharedCallbacks(
            task -> {
              kept.add(task);
              throw new OutOfMemoryError("unable to create native thread");
            },
            new ThreadSet());
    // when
    callbacks.execute(ran::incrementAndGet);
    await().atMost(Duration.ofSeconds(20)).until(() -> ran.get() == 1);
    kept.forEach(Runnable::run);
    // then
    assertThat(kept).hasSize(1);
    assertThat(ran).hasValue(1);
  }

  /** Regression: on a small host, 1,500 blocked callbacks each got their own thread. */
  @Test
  void shouldNotStartAThreadForEachTaskThatIsRejected() {
    // given
    CountDownLatch gate = new CountDownLatch(1);
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    SharedCallbacks callbacks =
        new SharedCallbacks(
            task -> {
              throw new RejectedExecutionException();
            },
            new ThreadSet());
    // when
    for (int i = 0; i < 200; i++) {
      callbacks.execute(
          () -> {
            threads.add(Thread.currentThread());
            Uninterruptibly.await(gate::await);
            ran.incrementAndGet();
          });
    }
    gate.countDown();
    // then
    await().atMost(Duration.ofSeconds(20)).until(() -> ran.get() == 200);
    assertThat(threads).hasSizeBetween(2, 16).doesNotContain(Thread.currentThread());
  }
}
