package io.raftlog;

import static io.raftlog.Failure.Effect.CERTAIN;
import static io.raftlog.Failure.Effect.NONE;
import static io.raftlog.Failure.Effect.POSSIBLE;
import static io.raftlog.Failure.Retry.ELSEWHERE;
import static io.raftlog.Failure.Retry.LATER;
import static io.raftlog.Failure.Retry.NEVER;
import static io.raftlog.RaftLogException.Fate.NOT_APPENDED;
import static io.raftlog.RaftLogException.Fate.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.replica.port.LogDroppedException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class FailureTest {
  record Case(Throwable thrown, Failure.Effect effect, Failure.Retry retry) {}

  static List<Case> cases() {
    Throwable bug = new ArithmeticException();
    return List.of(
        new Case(new NoLeaderException(""), NONE, LATER),
        new Case(new BackpressureException(""), NONE, LATER),
        new Case(new StaleReadException("", 0), NONE, LATER),
        new Case(new AppendOutcomeUnknownException(""), POSSIBLE, LATER),
        new Case(new TimeoutException(), POSSIBLE, LATER),
        new Case(new CancellationException(), POSSIBLE, LATER),
        new Case(new InterruptedException(), POSSIBLE, LATER),
        new Case(new NodeClosedException(""), NONE, ELSEWHERE),
        new Case(new CorruptedLogException("", null), NONE, ELSEWHERE),
        new Case(new LogFailedException(NOT_APPENDED, "", null), NONE, ELSEWHERE),
        new Case(new LogFailedException(UNKNOWN, "", null), POSSIBLE, ELSEWHERE),
        new Case(new StateMachineStoppedException("", 0, NOT_APPENDED, bug), NONE, ELSEWHERE),
        new Case(new StateMachineStoppedException("", 0, UNKNOWN, bug), POSSIBLE, ELSEWHERE),
        new Case(new LogFailedException(UNKNOWN, "", new LogDroppedException("")), POSSIBLE, NEVER),
        new Case(new SequenceGapException("p", 2, 1, 1), NONE, NEVER),
        new Case(new SequenceReusedException("p", 0), NONE, NEVER),
        new Case(new SequenceTrimmedException("p", 2, 9), POSSIBLE, NEVER),
        new Case(new UnknownProducerException("p", 1), NONE, NEVER),
        new Case(new ProducerFencedException("p", 0), NONE, NEVER),
        new Case(new SubscriptionFencedException("s"), NONE, NEVER),
        new Case(new TooManySubscriptionsException("s", 1), NONE, NEVER),
        new Case(new OffsetOutOfRangeException(2, 0, 1), NONE, NEVER),
        new Case(new OffsetTrimmedException(0, 1), NONE, NEVER),
        new Case(new NodeStartException(NodeStartException.Reason.OTHER, "", null), NONE, NEVER),
        new Case(new AccessRefusedException(""), NONE, NEVER),
        new Case(new CommandSkippedException(0), NONE, NEVER),
        new Case(new UnreadableAnswerException(0, new IllegalArgumentException()), CERTAIN, NEVER),
        new Case(new NumberFormatException(), POSSIBLE, NEVER),
        new Case(new IllegalStateException(new NoLeaderException("")), POSSIBLE, NEVER),
        new Case(new CompletionException("no cause", null), POSSIBLE, NEVER),
        new Case(new IOException(), POSSIBLE, NEVER),
        new Case(new OutOfMemoryError(), POSSIBLE, NEVER));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void shouldReportEffectAndRetryHoweverTheExceptionIsWrapped(Case expected) {
    Throwable bare = expected.thrown();
    Throwable joined = new CompletionException(bare);

    for (Throwable thrown : List.of(bare, joined, new ExecutionException(joined))) {
      Failure failure = Failure.of(thrown);

      assertThat(new Case(failure.cause(), failure.effect(), failure.retry())).isEqualTo(expected);
    }
  }

  @Test
  void shouldNotMistakeALaterStagesExceptionForARejection() {
    Throwable refusal = new IllegalArgumentException();

    assertThat(Failure.of(refusal).effect()).isEqualTo(NONE);
    assertThat(Failure.of(refusal).retry()).isEqualTo(NEVER);
    assertThat(Failure.of(new CompletionException(refusal)).effect()).isEqualTo(POSSIBLE);
  }

  @Test
  void shouldHaveACaseForEveryRaftLogException() {
    assertThat(cases())
        .<Class<?>>extracting(each -> each.thrown().getClass())
        .contains(RaftLogException.class.getPermittedSubclasses());
  }
}
