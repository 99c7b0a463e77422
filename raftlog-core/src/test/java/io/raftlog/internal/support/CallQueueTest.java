package io.raftlog.internal.support;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.NoLeaderException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the order, the barriers and the timeout of waiting calls. */
class CallQueueTest {
  private static final long TIMEOUT_NANOS = FakeLimits.DEFAULT.appendTimeoutNanos();

  private final ManualTimer timer = new ManualTimer();
  private final AppendGate gate = new AppendGate(FakeLimits.DEFAULT, timer);
  private final GatedCalls calls = new GatedCalls(gate, Callbacks.onOneThread(Runnable::run));
  private final CallQueue<Call> queue = new CallQueue<>(gate, () -> {});
  private final List<String> records = new ArrayList<>();
  private final List<Throwable> failures = new ArrayList<>();

  private static final class Call extends CallQueue.Call {
    @Nullable RuntimeException obstacle;
    boolean hasTimeout = true;

    Call(long number) {
      super(number);
    }

    @Override
    protected @Nullable RuntimeException obstacle() {
      return obstacle;
    }

    @Override
    protected boolean hasTimeout() {
      return hasTimeout;
    }
  }

  @Test
  void shouldHoldEachCallOnlyForTheBarriersBeforeIt() {
    CompletableFuture<Void> first = barrier();
    var held = List.of(append("a"), append("b"));
    CompletableFuture<Void> second = barrier();
    var unused = append("c");

    first.complete(null);
    assertThat(held).map(call -> call.getNow(null)).containsExactly("a", "b");
    assertThat(records).containsExactly("a", "b");

    second.complete(null);
    assertThat(records).containsExactly("a", "b", "c");
    assertThat(calls.isClear()).isTrue();
    assertThat(timer.isIdle()).isTrue();
  }

  @Test
  void shouldNeverSendACallThatTimedOutBeforeTheBarrier() {
    CompletableFuture<Void> barrier = barrier();
    var early = append("early");
    timer.advance(TIMEOUT_NANOS - 1);
    var late = append("late");
    timer.advance(1);
    assertThat(Futures.failureOf(early)).isInstanceOf(NoLeaderException.class);

    barrier.complete(null);

    assertThat(late).isCompletedWithValue("late");
    assertThat(records).containsExactly("late");
  }

  @Test
  void shouldGiveASentCallOnlyTheRestOfItsTimeout() {
    CompletableFuture<Void> barrier = barrier();
    var call = calls.pass(CompletableFuture::new);
    timer.advance(TIMEOUT_NANOS - SECONDS.toNanos(5));
    barrier.complete(null);

    timer.advance(SECONDS.toNanos(5));
    assertThat(call).isNotDone();
    timer.advance(SECONDS.toNanos(1));

    assertThat(Futures.failureOf(call)).isInstanceOf(AppendOutcomeUnknownException.class);
  }

  @Test
  void shouldRestartTheTimeoutWhenAnEarlierCallSucceeds() {
    Call call = add(1);
    timer.advance(TIMEOUT_NANOS - 1);
    queue.onSuccess();

    timer.advance(TIMEOUT_NANOS - 1);
    assertThat(first()).isSameAs(call);
    timer.advance(1);

    assertThat(first()).isNull();
    assertThat(failures).singleElement().isInstanceOf(NoLeaderException.class);
  }

  @Test
  void shouldReturnARetryToItsPlaceAndDropCallsWithAnObstacle() {
    Call retried = add(1);
    add(2).obstacle = new IllegalStateException("an earlier write has failed");
    Call last = add(3);
    queue.remove(retried);
    queue.add(retried);

    assertThat(first()).isSameAs(retried);
    queue.remove(retried);
    assertThat(first()).isSameAs(last);
    assertThat(failures).singleElement().isInstanceOf(IllegalStateException.class);
  }

  @Test
  void shouldFailOnlyTheCallThatTheLogRejects() {
    CompletableFuture<Void> barrier = barrier();
    RuntimeException cause = new IllegalArgumentException("invalid");
    Supplier<CompletableFuture<String>> throwing =
        () -> {
          throw cause;
        };
    var rejected =
        List.of(
            calls.pass(() -> CompletableFuture.<String>failedFuture(cause)), calls.pass(throwing));
    var valid = append("a");

    barrier.complete(null);

    assertThat(rejected).allSatisfy(call -> assertThat(Futures.failureOf(call)).isSameAs(cause));
    assertThat(valid).isCompletedWithValue("a");
  }

  @Test
  void shouldFailTheHeldCallsExceptThoseOfProducersAndLaterCalls() {
    CompletableFuture<Void> barrier = barrier();
    var held = List.of(append("a"), append("b"));
    Call ofProducer = add(1);
    ofProducer.hasTimeout = false;
    RuntimeException cause = new IllegalStateException("the token was rejected");

    gate.failWaiting(cause);
    var unused = append("later");
    assertThat(first()).isNull();
    barrier.complete(null);

    assertThat(held).allSatisfy(call -> assertThat(Futures.failureOf(call)).isSameAs(cause));
    assertThat(records).containsExactly("later");
    assertThat(first()).isSameAs(ofProducer);
  }

  private CompletableFuture<Void> barrier() {
    CompletableFuture<Void> barrier = new CompletableFuture<>();
    gate.holdUntil(barrier);
    return barrier;
  }

  private Call add(long number) {
    Call call = new Call(number);
    queue.add(call);
    return call;
  }

  private @Nullable Call first() {
    return queue.first((call, cause) -> failures.add(cause));
  }

  private CompletableFuture<String> append(String record) {
    return calls.pass(
        () -> {
          records.add(record);
          return CompletableFuture.completedFuture(record);
        });
  }
}
