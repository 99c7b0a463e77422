package io.raftlog.internal.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.BackpressureException;
import io.raftlog.NoLeaderException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what happens to held calls when the gate's queue or its log is full. */
class AppendGateTest {
  private static final int MAX_CALLS = 3;
  private static final long MAX_BYTES = 100;
  private static final long TIMEOUT_NANOS = 1_000;

  private final FakeLog log = new FakeLog();
  private final ManualTimer timer = new ManualTimer();
  private final AppendGate gate = new AppendGate(log, timer, Callbacks.onOneThread(Runnable::run));
  private final CompletableFuture<Void> barrier = new CompletableFuture<>();

  @BeforeEach
  void closeGate() {
    gate.holdUntil(barrier);
  }

  @Test
  void shouldRejectACallBeyondTheLimitAndSendTheOthers() {
    var held = List.of(append("a"), append("b"), append("c"));

    assertThat(Futures.failureOf(append("d")))
        .isInstanceOf(BackpressureException.class)
        .hasMessageContaining("3 appends of 3 bytes are waiting");

    barrier.complete(null);
    assertThat(held).map(call -> call.getNow(null)).containsExactly("a", "b", "c");
    assertThat(log.records).containsExactly("a", "b", "c");
  }

  @Test
  void shouldLimitTheWaitingBytesButHoldOneLargeCall() {
    var large = gate.pass(MAX_BYTES + 1, () -> log.append("large"));

    assertThat(Futures.failureOf(append("a"))).isInstanceOf(BackpressureException.class);

    barrier.complete(null);
    assertThat(large).isCompletedWithValue("large");
    gate.holdUntil(new CompletableFuture<>());
    assertThat(List.of(append("b"), append("c"))).noneMatch(CompletableFuture::isDone);
  }

  @Test
  void shouldRetryInOrderAndRejectNewCallsWhileTheLogIsFull() {
    var held = List.of(append("a"), append("b"));
    log.capacity = 1;

    barrier.complete(null);

    assertThat(held.get(0)).isCompletedWithValue("a");
    assertThat(held.get(1)).isNotDone();
    log.capacity = Integer.MAX_VALUE;
    assertThat(Futures.failureOf(append("overtakes b"))).isSameAs(log.backpressure);

    timer.advance(1);
    assertThat(held.get(1)).isCompletedWithValue("b");
    assertThat(append("c")).isCompletedWithValue("c");
    assertThat(log.records).containsExactly("a", "b", "c");
    assertThat(timer.task).isNull();
  }

  @Test
  void shouldFailWithTheLogsBackpressureAtTheTimeout() {
    var held = append("a");
    log.capacity = 0;
    barrier.complete(null);

    timer.advance(TIMEOUT_NANOS - 1);
    assertThat(held).isNotDone();
    timer.advance(1);

    assertThat(Futures.failureOf(held)).isSameAs(log.backpressure);
    assertThat(gate.isOpen()).isTrue();
  }

  @Test
  void shouldNeverSendACallThatTimedOutBeforeTheBarrier() {
    var early = append("early");
    timer.advance(TIMEOUT_NANOS - 1);
    var late = append("late");
    timer.advance(1);

    barrier.complete(null);

    assertThat(Futures.failureOf(early)).isInstanceOf(NoLeaderException.class);
    assertThat(late).isCompletedWithValue("late");
    assertThat(log.records).containsExactly("late");
  }

  @Test
  void shouldNotWaitForAFullDisk() {
    var held = List.of(append("a"), append("b"));
    log.capacity = 0;
    log.hasFullDisk = true;

    barrier.complete(null);

    assertThat(held).allMatch(call -> Futures.failureOf(call) instanceof BackpressureException);
    assertThat(gate.isOpen()).isTrue();
  }

  @Test
  void shouldFailOnlyTheCallThatTheLogRejects() {
    RuntimeException cause = new IllegalArgumentException("invalid");
    Supplier<CompletableFuture<String>> throwing =
        () -> {
          throw cause;
        };
    var rejected =
        List.of(
            gate.pass(1, () -> CompletableFuture.<String>failedFuture(cause)),
            gate.pass(1, throwing));
    var valid = append("a");

    barrier.complete(null);

    assertThat(rejected).allSatisfy(call -> assertThat(Futures.failureOf(call)).isSameAs(cause));
    assertThat(valid).isCompletedWithValue("a");
  }

  @Test
  void shouldFailAllWaitingCallsWithoutSendingThem() {
    var held = List.of(append("a"), append("b"));
    RuntimeException cause = new IllegalStateException("the token was rejected");

    gate.failWaiting(cause);
    barrier.complete(null);

    assertThat(held).allSatisfy(call -> assertThat(Futures.failureOf(call)).isSameAs(cause));
    assertThat(log.records).isEmpty();
  }

  private CompletableFuture<String> append(String record) {
    return gate.pass(record.length(), () -> log.append(record));
  }

  private static final class FakeLog implements AppendGate.Limits {
    final List<String> records = new ArrayList<>();
    final BackpressureException backpressure = new BackpressureException("the log is full");
    int capacity = Integer.MAX_VALUE;
    boolean hasFullDisk;

    CompletableFuture<String> append(String record) {
      if (records.size() >= capacity) {
        return CompletableFuture.failedFuture(backpressure);
      }
      records.add(record);
      return CompletableFuture.completedFuture(record);
    }

    @Override
    public String logId() {
      return "orders";
    }

    @Override
    public long appendTimeoutNanos() {
      return TIMEOUT_NANOS;
    }

    @Override
    public int maxInFlightAppends() {
      return MAX_CALLS;
    }

    @Override
    public long maxWaitingBytes() {
      return MAX_BYTES;
    }

    @Override
    public boolean hasFullDisk() {
      return hasFullDisk;
    }
  }

  /** Runs the repeated task once whenever the test advances the time. */
  private static final class ManualTimer implements TaskTimer {
    @Nullable Runnable task;
    private long nowNanos;

    void advance(long nanos) {
      nowNanos += nanos;
      if (task != null) {
        task.run();
      }
    }

    @Override
    public long nowNanos() {
      return nowNanos;
    }

    @Override
    public void execute(Runnable once, long delayNanos) {
      throw new UnsupportedOperationException("the gate only repeats tasks");
    }

    @Override
    public Runnable repeat(Runnable repeated, long intervalNanos) {
      task = repeated;
      return () -> task = null;
    }
  }
}
