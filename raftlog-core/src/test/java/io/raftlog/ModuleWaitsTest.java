package io.raftlog;

import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.internal.shared.writes.WriteAccount;
import io.raftlog.internal.shared.writes.WriteOrder;
import io.raftlog.internal.shared.writes.Writes;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("jdk")
@Tag("slow")
class ModuleWaitsTest {
  private final ForkJoinPool pool = new ForkJoinPool(1);
  private final CompletableFuture<String> pending = new CompletableFuture<>();

  @AfterEach
  void close() {
    pool.shutdownNow();
  }

  private <T> T inPool(Callable<T> task) throws Exception {
    FutureTask<T> result = new FutureTask<>(task);
    pool.execute(result);
    return result.get(30, TimeUnit.SECONDS);
  }

  private interface Wait {
    Thread on(CompletableFuture<Thread> future) throws Exception;
  }

  @Test
  void shouldLeaveQueuedTasksToAnotherThreadOfThePool() throws Exception {
    for (Wait wait :
        List.<Wait>of(
            ModuleWaits::get,
            ModuleWaits::join,
            future -> ModuleWaits.get(future, 1, TimeUnit.DAYS))) {
      List<Thread> threads =
          inPool(
              () ->
                  List.of(
                      Thread.currentThread(),
                      wait.on(CompletableFuture.supplyAsync(Thread::currentThread, pool))));

      assertThat(threads).doesNotHaveDuplicates();
    }
  }

  /** Regression: a decision that timed out in a pool, and failed later, made the close throw. */
  @Test
  void shouldCheckAWriteEvenIfTheWaitTimesOut() throws Exception {
    WriteAccount account = new WriteAccount("log a");
    CompletableFuture<String> write =
        new Writes("a", account, Supplier::get).start(WriteOrder.NONE, () -> pending);

    assertThat(inPool(() -> catchThrowable(() -> ModuleWaits.get(write, 1, TimeUnit.MILLISECONDS))))
        .isInstanceOf(TimeoutException.class);
    pending.completeExceptionally(new NoLeaderException("no leader"));

    assertThat(write).isDone();
    assertThat(account.failureOfFlush()).isNull();
  }

  @Test
  void shouldTimeOutWithoutLeavingACallback() {
    assertThatThrownBy(() -> inPool(() -> ModuleWaits.get(pending, 1, TimeUnit.MILLISECONDS)))
        .hasCauseInstanceOf(TimeoutException.class);
    assertThat(pending.getNumberOfDependents()).isZero();
  }

  @Test
  void shouldWaitInAPoolThatCannotAddAThread() {
    ForkJoinPool full =
        new ForkJoinPool(
            1,
            ForkJoinPool.defaultForkJoinWorkerThreadFactory,
            null,
            false,
            1,
            1,
            1,
            null,
            1,
            TimeUnit.SECONDS);
    var thrown =
        CompletableFuture.supplyAsync(
            () -> catchThrowable(() -> ModuleWaits.get(pending, 1, TimeUnit.MILLISECONDS)), full);

    assertThat(get(thrown)).isInstanceOf(TimeoutException.class);
    full.shutdown();
  }

  @Test
  void shouldEndGetOnAnInterrupt() {
    assertThatThrownBy(
            () ->
                inPool(
                    () -> {
                      Thread.currentThread().interrupt();
                      return ModuleWaits.get(pending);
                    }))
        .hasCauseInstanceOf(InterruptedException.class);
  }

  @Test
  void shouldKeepAnInterruptDuringJoin() throws Exception {
    String result =
        inPool(
            () -> {
              Thread.currentThread().interrupt();
              return ModuleWaits.join(pending.completeAsync(() -> "interrupted: ", pool))
                  + Thread.interrupted();
            });

    assertThat(result).isEqualTo("interrupted: true");
  }
}
