package io.raftlog.internal.consumer.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ConsumeOptions;
import io.raftlog.LogRecord;
import io.raftlog.NoLeaderException;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Handling;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.consumer.failures.AttemptMarker;
import io.raftlog.internal.consumer.failures.AttemptMarker.Kind;
import io.raftlog.internal.consumer.failures.SuspectCalls;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.log.ControlOutcome;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.replica.tables.Subscribed;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which attempts of a suspect record count when outages keep a consumer from the log. */
class UnstoredReleasesTest {
  private static final SubscriptionId GROUP = SubscriptionId.of("billing");
  private static final LogRecord RECORD =
      new LogRecord(0, 0, "p", 0, null, List.of(), ByteBuffer.allocate(1));

  private final PositionTable table = new PositionTable();
  private final Queue<Runnable> uncommitted = new ArrayDeque<>();
  private final Queue<Runnable> deliveries = new ArrayDeque<>();
  private CompletableFuture<ControlOutcome> lastOutcome;
  private long nowNanos;
  private long lastIndex;
  private long lastNonce;
  private int calls;
  private Runnable duringCall = () -> {};

  private final ConsumeCall call = newCall();
  private SliceWork work = newConsumer();
  private Slice slice;

  @BeforeEach
  void makeTheRecordSuspect() {
    long nonce = new AttemptMarker(Kind.WORKING, 0).encode(0, 0, 0);
    table.apply(new ControlRun.Claim(GROUP, 0, nonce, 0), ++lastIndex);
  }

  /** Regression: six such outages sent a record to the dead-letter log. */
  @Test
  void shouldNotCountAnAttemptWhoseMarkerIsCommittedAfterTheRelease() {
    for (int outages = 0; outages < 7; outages++) {
      claim();
      releaseDuringAnOutage();
      commitAll();
      uncommitted.clear(); // any correction is lost
    }
    assertThat(storedMarker().kind()).isEqualTo(Kind.CALLING);

    claim();
    assertThat(slice.attempts.failedAttempts(0)).isZero();
    commitAll();
    deliver();

    assertThat(calls).isEqualTo(1);
    assertThat(slice.position()).isEqualTo(1);
  }

  @Test
  void shouldNotCountAnAttemptWhoseSliceIsLostJustBeforeTheCall() {
    claim();
    commitAll();
    slice.retire(Slice.RetireReason.LEASE_EXPIRED);
    deliver();
    releaseDuringAnOutage();
    uncommitted.clear();

    claim();

    assertThat(calls).isZero();
    assertThat(slice.attempts.failedAttempts(0)).isZero();
  }

  @Test
  void shouldNotCountASuccessfulCallWhoseCommitIsLost() {
    claim();
    commitAll();
    deliver();
    releaseDuringAnOutage();
    uncommitted.clear();

    claim();

    assertThat(slice.position()).isZero();
    assertThat(slice.attempts.failedAttempts(0)).isZero();
  }

  @Test
  void shouldKeepTheCrashesOfEarlierOwners() {
    crashDuringACall();
    crashDuringACall();
    claim();
    releaseDuringAnOutage();
    commitAll();
    loseTheCorrection();
    assertThat(storedMarker()).isEqualTo(new AttemptMarker(Kind.CALLING, 3));

    claim();

    assertThat(slice.attempts.failedAttempts(0)).isEqualTo(2);
    assertThat(slice.attempts.hasCrashed(0)).isTrue();
  }

  /** Regression: only the consumer that had released the slice disregarded its marker. */
  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void shouldPassOnlyRealCrashesToAnotherConsumer(int crashes) {
    for (int i = 0; i < crashes; i++) {
      crashDuringACall();
    }
    for (int outages = 0; outages < 7; outages++) {
      claim();
      releaseDuringAnOutage();
      commitAll(); // the attempt marker
      commitAll(); // its correction
      work = newConsumer();
    }

    claim();

    assertThat(slice.attempts.failedAttempts(0)).isEqualTo(crashes);
    assertThat(slice.attempts.isSuspect(0)).isTrue();
  }

  @Test
  void shouldRetryACorrectionThatHasFailed() {
    claim();
    releaseDuringAnOutage();
    commitAll();
    loseTheCorrection();
    lastOutcome.completeExceptionally(new NoLeaderException("another outage"));

    advance();
    commitAll();

    assertThat(storedMarker()).isEqualTo(new AttemptMarker(Kind.WORKING, 0));
  }

  @Test
  void shouldNotCorrectTheMarkerOfALaterOwner() {
    claim();
    releaseDuringAnOutage();
    uncommitted.clear();
    SliceWork earlier = work;
    work = newConsumer();
    claim();
    commitAll();
    assertThat(storedMarker()).isEqualTo(new AttemptMarker(Kind.CALLING, 1));

    earlier.advance(List.of());

    assertThat(uncommitted).isEmpty();
  }

  @Test
  void shouldNotForgiveTheCrashOfALaterOwner() {
    claim();
    releaseDuringAnOutage();
    uncommitted.clear();
    SliceWork earlier = work;
    work = newConsumer();
    crashDuringACall();
    work = earlier;

    claim();

    assertThat(slice.attempts.failedAttempts(0)).isEqualTo(1);
    assertThat(slice.attempts.hasCrashed(0)).isTrue();
  }

  @Test
  void shouldRecognizeItsMarkerAfterClaimsWhoseOutcomeWasLost() {
    claim();
    releaseDuringAnOutage();
    commitAll();
    loseTheCorrection();
    for (int outages = 0; outages < 2; outages++) {
      work.claim(new Slice(call, 0, 1));
      lastOutcome.completeExceptionally(new NoLeaderException("another outage"));
      uncommitted.remove().run();
    }
    assertThat(storedMarker().kind()).isEqualTo(Kind.CALLING);

    claim();

    assertThat(slice.attempts.failedAttempts(0)).isZero();
  }

  /** Otherwise a record that freezes each process would be redelivered forever. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldCountACallDuringWhichTheLeaseExpires(boolean isThrowing) {
    duringCall =
        () -> {
          slice.retire(Slice.RetireReason.LEASE_EXPIRED);
          if (isThrowing) {
            throw new IllegalStateException("the heap was full");
          }
        };
    for (int attempts = 0; attempts < 2; attempts++) {
      claim();
      commitAll();
      deliver();
      releaseDuringAnOutage();
      uncommitted.clear();
      advance();
      commitAll();
    }

    claim();

    assertThat(slice.attempts.failedAttempts(0)).isEqualTo(2);
    assertThat(slice.attempts.problem(0).text())
        .contains("ended or lost its lease during attempt 2", "Only if the record causes");
    assertThat(slice.attempts.cause(0)).hasMessageContaining("ended or lost its lease");
  }

  /** Claims the slice, and offers it the record. The record's attempt marker stays uncommitted. */
  private void claim() {
    deliveries.clear();
    slice = new Slice(call, 0, 1);
    work.claim(slice);
    commitAll();
    slice.received(List.of(RECORD), 1, () -> {});
    advance();
  }

  private void crashDuringACall() {
    claim();
    commitAll();
    work = newConsumer();
  }

  private void releaseDuringAnOutage() {
    slice.retire(Slice.RetireReason.LEASE_EXPIRED);
    advance();
    for (int waits = 0; !work.tryRelease(slice); waits++) {
      assertThat(waits).isLessThan(3);
      nowNanos += Timings.LAST_WRITE_NANOS;
      advance();
    }
  }

  private void loseTheCorrection() {
    assertThat(uncommitted).hasSize(1);
    uncommitted.clear();
  }

  private void commitAll() {
    while (!uncommitted.isEmpty()) {
      uncommitted.remove().run();
    }
    advance();
  }

  private void deliver() {
    deliveries.remove().run();
    advance();
  }

  private void advance() {
    work.advance(List.of(slice));
  }

  private AttemptMarker storedMarker() {
    return AttemptMarker.decode(table.get(GROUP).nonce(), 0, 0);
  }

  private CompletableFuture<ControlOutcome> append(ControlRun.OfSubscription run) {
    CompletableFuture<ControlOutcome> outcome = new CompletableFuture<>();
    lastOutcome = outcome;
    uncommitted.add(
        () -> {
          if (table.check(run) == PositionTable.Answer.NEXT) {
            table.apply(run, ++lastIndex);
          }
          Subscribed state = table.get(GROUP);
          outcome.complete(
              new ControlOutcome(table.check(run), state.generation(), state.position(), -1));
        });
    return outcome;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The fake port returns the future as an Object.
  private ConsumeCall newCall() {
    ConsumeCall fake =
        FakePorts.call(
            ConsumeOptions.DEFAULT,
            Map.ofEntries(
                Map.entry("nowNanos", none -> nowNanos),
                Map.entry("wallMillis", none -> 0L),
                Map.entry("nonce", none -> ++lastNonce),
                Map.entry("self", none -> null),
                Map.entry("logId", none -> "orders"),
                Map.entry("endOffset", none -> 1L),
                Map.entry("positions", none -> table),
                Map.entry("append", run -> append((ControlRun.OfSubscription) run[0])),
                Map.entry(
                    "execute", task -> task.length == 1 && deliveries.add((Runnable) task[0])),
                Map.entry("interrupter", none -> (Runnable) () -> {}),
                Map.entry("clearInterrupt", none -> null)));
    Handling handling =
        Handling.ofRecords(
            record -> {
              calls++;
              duringCall.run();
            });
    return new ConsumeCall(fake.ports(), fake.log(), GROUP, fake.options(), handling);
  }

  private SliceWork newConsumer() {
    return new SliceWork(call, new PassiveOwner(), new Fitness(call), new SuspectCalls());
  }

  private static final class PassiveOwner implements SliceOwner {
    @Override
    public boolean mayHandle(long nowNanos) {
      return true;
    }

    @Override
    public boolean isCloseOverdue() {
      return false;
    }

    @Override
    public void wakeUp() {}

    @Override
    public void claimed() {}

    @Override
    public void failed(Throwable cause) {
      throw new AssertionError(cause);
    }
  }
}
