package io.raftlog.benchmarks.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class QuorumWriteTest {
  private static final int BATCH_BYTES = 1024;

  private final AtomicInteger own = new AtomicInteger();
  private final AtomicInteger other = new AtomicInteger();

  @Test
  void shouldWaitForOneOtherDiskButNotForBoth() throws Exception {
    CountDownLatch hung = new CountDownLatch(1);

    try (QuorumWrite write =
        QuorumWrite.connect(
            BATCH_BYTES, List.of(own::incrementAndGet, hung::await, other::incrementAndGet))) {
      for (int i = 1; i <= 3; i++) {
        write.run();

        assertThat(own).hasValue(i);
        assertThat(other).hasValue(i);
      }
    } finally {
      hung.countDown();
    }
  }

  @Test
  void shouldFailWhenAFollowersDiskFails() throws Exception {
    Stopwatch.Operation broken =
        () -> {
          throw new IOException("no such disk");
        };

    try (QuorumWrite write =
        QuorumWrite.connect(BATCH_BYTES, List.of(own::incrementAndGet, broken, broken))) {
      assertThatThrownBy(write::run).hasStackTraceContaining("no such disk");
    }
  }
}
