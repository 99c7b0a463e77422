package io.raftlog.internal.consumer.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ConsumeOptions;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests which timeouts make a consumer unfit, and which stalls a successful handler call ends. */
class FitnessTest {
  private static final ConsumeOptions OPTIONS =
      ConsumeOptions.DEFAULT.withHandlerTimeout(Duration.ofSeconds(1));

  private final Fitness fitness = new Fitness(FakePorts.call(OPTIONS, Map.of()));

  @Test
  void shouldBecomeUnfitOnlyAtTheSecondTimeoutWithoutASuccess() {
    fitness.timedOut("slow", 1, 1, 0);
    fitness.succeeded();
    fitness.timedOut("slow", 2, 1, 0);
    assertThat(fitness.isFit()).isTrue();

    fitness.timedOut("slow", 3, 1, 0);

    assertThat(fitness.isFit()).isFalse();
  }

  @Test
  void shouldStayFitAfterTimeoutsOfBatchesOrOfARecordThatKeepsFailing() {
    fitness.timedOut("slow", 1, 5, 0);
    fitness.timedOut("slow", 2, 5, 0);
    fitness.timedOut("slow", 3, 1, 2);

    assertThat(fitness.isFit()).isTrue();
  }

  @Test
  void shouldHandARecordOverBeforeItsLastAttempt() {
    Fitness withTwoAttempts =
        new Fitness(FakePorts.call(OPTIONS.withDeadLetters("dead").withAttempts(2), Map.of()));

    withTwoAttempts.timedOut("slow", 1, 1, 0);

    assertThat(withTwoAttempts.isFit()).isFalse();
  }

  @Test
  void shouldStayUnfitAfterAStuckCommitEvenIfATimeoutAndASuccessFollow() {
    fitness.stalled("a commit is stuck", false);
    fitness.stalled("the handler exceeded its timeout", true);

    fitness.succeeded();

    assertThat(fitness.isFit()).isFalse();
    assertThat(fitness.problem(false).text()).contains("a commit is stuck");
  }
}
