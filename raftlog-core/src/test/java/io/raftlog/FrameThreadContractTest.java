package io.raftlog;

import static io.raftlog.TestCluster.LOG;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.spi.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Tests that a node makes progress whether its transport's frame thread runs, rejects or drops the
 * node's tasks.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class FrameThreadContractTest {
  private static final int SEQUENTIAL = 5;
  private static final int PIPELINED = 2_000;

  private final TestCluster cluster = TestCluster.of(3, TestCluster.CALM);
  private final List<ExecutorService> threads = new ArrayList<>();

  @AfterEach
  void close() {
    cluster.close();
    threads.forEach(ExecutorService::shutdownNow);
  }

  private ExecutorService thread(int count) {
    ExecutorService made = Executors.newFixedThreadPool(count);
    threads.add(made);
    return made;
  }

  private void start(String id, Executor thread) {
    Transport transport = cluster.network.transport(thread);
    cluster.put(id, cluster.builder(id).transport(transport).log(LOG, TestCluster.CALM).start());
  }

  /** Appends on every node, first sequentially and then pipelined, and reads everything back. */
  private void assertMakesProgress() {
    cluster.awaitLeader();
    for (String id : cluster.members()) {
      RaftLog log = cluster.log(id);
      for (int i = 0; i < SEQUENTIAL; i++) {
        get(log.append(id, i, bytes(id)));
      }
      List<CompletableFuture<AppendResult>> appends = new ArrayList<>();
      for (int i = SEQUENTIAL; i < SEQUENTIAL + PIPELINED; i++) {
        appends.add(log.append(id, i, bytes(id)));
      }
      List<Long> offsets = appends.stream().map(append -> get(append).offset()).toList();
      assertThat(offsets).isSorted().doesNotHaveDuplicates();
      long end = offsets.get(PIPELINED - 1) + 1;
      assertThat(get(log.read(end - 1)).endOffset()).isEqualTo(end);
    }
    ReadOptions all =
        ReadOptions.DEFAULT.withMaxRecords(10_000).withConsistency(Consistency.LINEARIZABLE);
    List<LogRecord> records = get(cluster.log("n1").read(0, all)).records();
    assertThat(records.stream().map(LogRecord::offset).toList())
        .isEqualTo(LongStream.range(0, 3L * (SEQUENTIAL + PIPELINED)).boxed().toList());
  }

  @Test
  void shouldNotBeAliveWhenTheThreadReportsAPermanentFailure() {
    start(
        "n1",
        task -> {
          throw new NodeClosedException("the network thread has died");
        });

    assertThat(cluster.node("n1").isAlive()).isFalse();
  }

  @Test
  void shouldRunTasksOnTheFrameThread() {
    AtomicInteger tasks = new AtomicInteger();
    for (String id : cluster.members()) {
      ExecutorService thread = thread(1);
      start(
          id,
          task -> {
            tasks.incrementAndGet();
            thread.execute(task);
          });
    }
    assertMakesProgress();
    assertThat(tasks.get()).isGreaterThan(3 * 3 * SEQUENTIAL);
  }

  @Test
  void shouldWorkWithSeveralThreads() {
    cluster.members().forEach(id -> start(id, thread(3)));
    assertMakesProgress();
  }

  @Test
  void shouldWorkWhenTasksRunOnTheCallersThread() {
    cluster.members().forEach(id -> start(id, Runnable::run));
    assertMakesProgress();
  }

  @Test
  void shouldContinueWhenTasksAreRejected() {
    for (String id : cluster.members()) {
      start(
          id,
          task -> {
            throw new RejectedExecutionException("closed");
          });
    }
    assertMakesProgress();
  }

  @Test
  void shouldContinueWhenTasksAreDropped() {
    cluster.members().forEach(id -> start(id, task -> {}));
    assertMakesProgress();
  }
}
