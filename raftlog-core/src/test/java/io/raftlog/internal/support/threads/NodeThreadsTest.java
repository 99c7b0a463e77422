package io.raftlog.internal.support.threads;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("jdk")
class NodeThreadsTest {
  private final AtomicInteger threadsLeft = new AtomicInteger();
  private final ThreadPoolExecutor pool =
      new ThreadPoolExecutor(
          2,
          2,
          1,
          TimeUnit.MINUTES,
          new LinkedBlockingQueue<>(),
          task -> {
            if (threadsLeft.getAndDecrement() <= 0) {
              throw new OutOfMemoryError("unable to create native thread");
            }
            return new Thread(task);
          });

  @AfterEach
  void end() {
    pool.shutdown();
  }

  /**
   * Regression: a leader failed permanently when it could not start a thread for catch-up reads.
   */
  @Test
  void shouldRejectATaskWhenNoThreadIsAvailable() {
    assertThatThrownBy(() -> NodeThreads.executeOrReject(pool, () -> {}))
        .isInstanceOf(RejectedExecutionException.class)
        .hasCauseInstanceOf(OutOfMemoryError.class);
  }

  /** Regression: every read was rejected as long as a second thread could not be started. */
  @Test
  void shouldContinueWithTheExistingThreads() {
    // given
    threadsLeft.set(1);
    CountDownLatch done = new CountDownLatch(2);
    // when
    NodeThreads.executeOrReject(pool, done::countDown);
    NodeThreads.executeOrReject(pool, done::countDown);
    // then
    await().atMost(Duration.ofSeconds(20)).until(() -> done.getCount() == 0);
  }
}
