package io.raftlog.internal.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.shared.BargingLock;
import org.junit.jupiter.api.Test;

class BargingLockTest {
  @Test
  void shouldOvertakeAStalledWaiterAndKeepAnInterrupt() throws Exception {
    BargingLock lock = new BargingLock();
    StalledWaiter.assertOvertakenBy(
        lock,
        () -> {
          Thread.currentThread().interrupt();
          lock.lock();
          try {
            assertThat(lock.getHoldCount()).isOne();
            assertThat(lock.getQueueLength()).isOne();
            assertThat(Thread.interrupted()).isTrue();
          } finally {
            lock.unlock();
          }
        });
  }
}
