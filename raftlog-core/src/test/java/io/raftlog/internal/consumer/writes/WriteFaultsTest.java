package io.raftlog.internal.consumer.writes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.raftlog.AccessRefusedException;
import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.BackpressureException;
import io.raftlog.CommandSkippedException;
import io.raftlog.NoLeaderException;
import io.raftlog.NodeClosedException;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.ProducerFencedException;
import io.raftlog.RetryLaterException;
import io.raftlog.SequenceGapException;
import io.raftlog.SequenceReusedException;
import io.raftlog.UnfitInstanceException;
import io.raftlog.internal.support.RefusedArgumentException;
import io.raftlog.internal.support.RefusedOperationException;
import io.raftlog.internal.support.UnknownLogException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class WriteFaultsTest {
  private enum Blame {
    RECORD,
    OUTAGE,
    INSTANCE
  }

  private static final WriteFaults FAULTS = new WriteFaults(Duration.ZERO, false);

  private static Blame blameOf(@Nullable RetryLaterException later) {
    if (later == null) {
      return Blame.RECORD;
    }
    return later instanceof UnfitInstanceException ? Blame.INSTANCE : Blame.OUTAGE;
  }

  static Stream<Arguments> failures() {
    return Stream.of(
        arguments(new NoLeaderException("down"), Blame.OUTAGE),
        arguments(new BackpressureException("full"), Blame.OUTAGE),
        arguments(new AppendOutcomeUnknownException("lost"), Blame.OUTAGE),
        arguments(new UnknownLogException("not created yet"), Blame.OUTAGE),
        arguments(new ProducerFencedException("p", 0), Blame.INSTANCE),
        arguments(new NodeClosedException("shutdown"), Blame.INSTANCE),
        arguments(new AccessRefusedException("no permission"), Blame.INSTANCE),
        arguments(new RefusedOperationException("no key index"), Blame.INSTANCE),
        arguments(new SequenceGapException("p", 7, 1, 0), Blame.INSTANCE),
        arguments(new RefusedArgumentException("too large"), Blame.RECORD),
        arguments(new SequenceReusedException("id", 0), Blame.RECORD),
        arguments(new CommandSkippedException(0), Blame.RECORD),
        arguments(new OffsetTrimmedException(0, 1), Blame.RECORD));
  }

  @ParameterizedTest
  @MethodSource("failures")
  void shouldBlameAWritesFailureAlikeIfTheHandlerRethrowsIt(Throwable failure, Blame blame) {
    Throwable rethrown = new IllegalStateException(new CompletionException(failure));

    assertThat(blameOf(FAULTS.ofWrite("log", failure))).isEqualTo(blame);
    assertThat(blameOf(FAULTS.ofHandler(rethrown, null, false))).isEqualTo(blame);
  }

  @Test
  void shouldBlameTheInstanceIfAnotherWriterUsesItsProducerId() {
    WriteFaults faults = new WriteFaults(Duration.ZERO, true);

    assertThat(blameOf(faults.ofWrite("log", new SequenceReusedException("p", 3, 3))))
        .isEqualTo(Blame.INSTANCE);
  }

  @Test
  void shouldBlameTheRecordForATimeoutOnlyIfNoWriteIsPending() {
    assertThat(blameOf(FAULTS.ofHandler(new TimeoutException(), null, false)))
        .isEqualTo(Blame.RECORD);
    assertThat(blameOf(FAULTS.ofHandler(new TimeoutException(), "log", false)))
        .isEqualTo(Blame.OUTAGE);
  }

  @Test
  void shouldBlameTheRecordForAnotherExceptionUnlessAWriteWasSlow() {
    assertThat(blameOf(FAULTS.ofHandler(new IOException(), "log", false))).isEqualTo(Blame.RECORD);
    assertThat(blameOf(FAULTS.ofHandler(new IOException(), null, true))).isEqualTo(Blame.OUTAGE);
  }

  @Test
  void shouldKeepARequestIdOutOfTheStatus() {
    assertThat(FAULTS.ofWrite("invoices", new AppendOutcomeUnknownException("id secret")))
        .hasMessageContaining("log invoices")
        .hasMessageNotContaining("secret");
  }
}
