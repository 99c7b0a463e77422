package io.raftlog.internal.subscription;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.BackpressureException;
import io.raftlog.internal.support.FeedEnd;
import io.raftlog.internal.support.Futures;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class CatchUpsTest {
  private final CatchUps calls = new CatchUps("the feed", new FeedEnd("the feed"));

  private CompletableFuture<Void> start(long target) {
    return calls.start(() -> CompletableFuture.completedFuture(target), () -> {});
  }

  private CompletableFuture<Void> startAndTimeOut(long target) {
    return timeOut(start(target));
  }

  private static CompletableFuture<Void> timeOut(CompletableFuture<Void> call) {
    assertThatThrownBy(() -> call.get(0, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
    return call;
  }

  @Test
  void shouldCompleteOnlyTheCallsWhoseTargetIsReached() {
    var later = start(7);
    var earlier = start(3);
    start(9).cancel(false);

    calls.reached(6, Runnable::run);

    assertThat(earlier).isCompleted();
    assertThat(later).isNotDone();
    assertThat(calls.target()).isEqualTo(7);
  }

  @Test
  void shouldKeepOnlyTheNewestTimedOutCallsAndThoseThatSomebodyWaitsFor() {
    var untouched = start(0);
    var awaitedTwice = timeOut(startAndTimeOut(0));
    var awaitedLate = start(0);
    var withCallback = startAndTimeOut(0).thenRun(() -> {});

    List<CompletableFuture<Void>> polls =
        LongStream.range(0, CatchUps.MAX_TIMED_OUT_CALLS + 10)
            .mapToObj(this::startAndTimeOut)
            .toList();
    assertThat(timeOut(awaitedLate)).isNotDone();
    calls.reached(Long.MAX_VALUE, Runnable::run);

    assertThat(polls.subList(0, 11))
        .allMatch(poll -> Futures.failureOf(poll) instanceof BackpressureException);
    assertThat(polls.subList(11, polls.size())).allSatisfy(poll -> assertThat(poll).isCompleted());
    assertThat(untouched).isCompleted();
    assertThat(withCallback).isCompleted();
    assertThat(awaitedTwice).isCompleted();
  }

  @Test
  void shouldRejectCallsBeyondTheLimitUntilOneEnds() {
    var pending = LongStream.range(0, CatchUps.MAX_CALLS).mapToObj(this::start).toList();

    assertThat(Futures.failureOf(start(0))).isInstanceOf(BackpressureException.class);
    pending.get(5).cancel(false);

    assertThat(start(0)).isNotDone();
  }

  @Test
  void shouldLetAForkJoinPoolRunOtherTasksDuringATimedWait() throws Exception {
    ForkJoinPool pool = new ForkJoinPool(1);
    CountDownLatch waiting = new CountDownLatch(1);
    var call = start(1);
    try {
      var waiter =
          pool.submit(
              () -> {
                waiting.countDown();
                return call.get(1, TimeUnit.HOURS);
              });
      waiting.await();
      pool.execute(() -> calls.reached(1, Runnable::run));

      assertThat(waiter).succeedsWithin(Duration.ofSeconds(20));
    } finally {
      pool.shutdownNow();
    }
  }

  @Test
  void shouldEndATimedWaitWhileAnEarlierCallbackStillRuns() throws Exception {
    var call = start(1);
    FutureTask<Void> waiter = new FutureTask<>(() -> call.get(1, TimeUnit.HOURS));
    Thread thread = new Thread(waiter);
    var callback =
        call.thenRun(
            () -> {
              // As with any CompletableFuture, the woken thread may run the callback itself.
              if (!Thread.currentThread().equals(thread)) {
                assertThat(waiter).succeedsWithin(Duration.ofSeconds(20));
              }
            });
    thread.start();
    await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);

    calls.reached(1, Runnable::run);

    assertThat(callback).succeedsWithin(Duration.ofSeconds(20));
  }
}
