package io.raftlog;

import static io.raftlog.TestCluster.LOG;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests futures that complete on the application's executor, where callbacks may block. */
@Tag("jdk")
class CallbackExecutorContractTest {
  private static final ReadOptions LONG_POLL =
      ReadOptions.DEFAULT.withWaitFor(Duration.ofSeconds(60));

  private final TestCluster cluster = TestCluster.of(1, TestCluster.CALM);
  private ExecutorService callbacks;

  @AfterEach
  void close() {
    cluster.close();
    callbacks.shutdownNow();
  }

  private RaftLog logWith(ExecutorService executor) {
    callbacks = executor;
    cluster.put(
        "n1", cluster.builder("n1").log(LOG, TestCluster.CALM).callbackExecutor(callbacks).start());
    cluster.awaitLeader();
    return cluster.log("n1");
  }

  /**
   * Regression: one task completed all futures of an event loop round, so a callback that waited
   * for a later future deadlocked.
   */
  @Test
  void shouldCompleteAnAppendThatAnotherCallbackWaitsFor() {
    // given: two appends that complete at the same time
    RaftLog log = logWith(Executors.newCachedThreadPool());
    cluster.stored("n1").hang();
    CompletableFuture<AppendResult> first = log.append("p", 0, bytes("0"));
    CompletableFuture<AppendResult> second = log.append("p", 1, bytes("1"));
    CompletableFuture<AppendResult> both = first.thenApply(result -> second.join());
    // when
    cluster.stored("n1").resume();
    // then
    assertThat(get(both).offset()).isEqualTo(1);
  }

  @Test
  void shouldCompleteAReadThatAnotherCallbackWaitsFor() {
    // given: several reads wait for the same record
    RaftLog log = logWith(Executors.newCachedThreadPool());
    CompletableFuture<ReadResult> first = log.read(0, LONG_POLL);
    CompletableFuture<ReadResult> second = log.read(0, LONG_POLL);
    CompletableFuture<ReadResult> firstForSecond = first.thenApply(result -> second.join());
    CompletableFuture<ReadResult> third = log.read(0, LONG_POLL);
    // when
    get(log.append("p", 0, bytes("0")));
    // then
    assertThat(get(firstForSecond).records()).hasSize(1);
    assertThat(get(third).records()).hasSize(1);
  }

  /** Regression: a commit was sent only after the previous commit's callbacks had returned. */
  @Test
  void shouldCompleteACommitThatAnotherCallbackWaitsFor() {
    // given
    RaftLog log = logWith(Executors.newCachedThreadPool());
    get(
        log.appendMessages(
            "p", 0, List.of(Message.ofText("0"), Message.ofText("1"), Message.ofText("2"))));
    Subscription subscription = get(log.subscription("s"));
    cluster.stored("n1").hang();
    CompletableFuture<Void> first = subscription.commit(1);
    CompletableFuture<Void> second = subscription.commit(2);
    CompletableFuture<Void> third = subscription.commit(3);
    CompletableFuture<Void> all = first.thenRun(second::join);
    CompletableFuture<Void> ofSameBatch = second.thenRun(third::join);
    // when
    cluster.stored("n1").resume();
    // then
    get(all);
    get(ofSameBatch);
    assertThat(subscription.position()).isEqualTo(3);
  }

  /** Regression: two reads of the same offset completed after a read of a later offset. */
  @Test
  void shouldCompleteWaitingReadsInOffsetOrder() {
    // given
    RaftLog log = logWith(Executors.newSingleThreadExecutor());
    List<String> completed = Collections.synchronizedList(new ArrayList<>());
    List<CompletableFuture<Boolean>> reads = new ArrayList<>();
    for (int end : new int[] {2, 1, 1}) {
      reads.add(
          log.read(end - 1, LONG_POLL.withAtLeast(end))
              .thenApply(result -> completed.add("to " + end)));
    }
    // when: one append satisfies all three reads
    get(log.appendMessages("p", 0, List.of(Message.ofText("0"), Message.ofText("1"))));
    // then
    reads.forEach(TestCluster::get);
    assertThat(completed).containsExactly("to 1", "to 1", "to 2");
  }

  @Test
  void shouldCompleteInOrderOnOneThread() {
    // given
    RaftLog log = logWith(Executors.newSingleThreadExecutor());
    List<Long> completed = Collections.synchronizedList(new ArrayList<>());
    List<CompletableFuture<Boolean>> appends = new ArrayList<>();
    // when
    for (int i = 0; i < 2_000; i++) {
      appends.add(
          log.append("p", i, bytes("" + i)).thenApply(result -> completed.add(result.offset())));
    }
    appends.forEach(TestCluster::get);
    // then
    assertThat(completed).containsExactlyElementsOf(LongStream.range(0, 2_000).boxed().toList());
  }
}
