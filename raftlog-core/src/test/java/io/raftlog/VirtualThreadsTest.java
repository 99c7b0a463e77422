package io.raftlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;

@Tag("long")
@EnabledForJreRange(min = JRE.JAVA_21)
class VirtualThreadsTest {
  /** More than the scheduler has carriers, so that pinned readers would starve the writer. */
  private static final int READERS = 1_000;

  @Test
  void shouldFreeTheCarrierWhileACallBlocks() throws Exception {
    var threads =
        (ExecutorService) Executors.class.getMethod("newVirtualThreadPerTaskExecutor").invoke(null);
    try (RaftLogNode node =
        RaftLogNode.builder("n1")
            .cluster("virtual")
            .member("n1", "n1")
            .callbackExecutor(threads)
            .storage(new MemoryStorage())
            .transport(new MemoryNetwork().transport())
            .log("orders")
            .start()) {
      BlockingRaftLog log = node.log("orders").blocking();
      CountDownLatch started = new CountDownLatch(READERS);
      List<Future<ReadResult>> reads = new ArrayList<>();
      for (int i = 0; i < READERS; i++) {
        reads.add(
            threads.submit(
                () -> {
                  started.countDown();
                  return log.read(0, ReadOptions.DEFAULT.withWaitFor(Duration.ofMinutes(5)));
                }));
      }
      assertThat(started.await(1, TimeUnit.MINUTES)).isTrue();

      threads.submit(() -> log.append("p", 0, new byte[1])).get(1, TimeUnit.MINUTES);

      for (Future<ReadResult> read : reads) {
        assertThat(read.get(1, TimeUnit.MINUTES).records()).hasSize(1);
      }
    } finally {
      threads.shutdownNow();
    }
  }
}
