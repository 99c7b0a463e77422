package io.raftlog.internal.handles.subscription;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.BackpressureException;
import io.raftlog.internal.support.FeedEnd;
import io.raftlog.internal.support.Futures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
}
