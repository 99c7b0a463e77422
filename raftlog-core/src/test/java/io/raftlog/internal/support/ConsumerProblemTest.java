package io.raftlog.internal.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ProblemKind;
import io.raftlog.RetryLaterException;
import io.raftlog.UnfitInstanceException;
import io.raftlog.internal.shared.ProblemTexts;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConsumerProblemTest {
  private static final List<ConsumerProblem> PROBLEMS =
      List.of(
          ConsumerProblem.DELAY,
          ConsumerProblem.of("no leader"),
          ConsumerProblem.notice("no leader"),
          ConsumerProblem.at(7, "java.io.IOException"),
          ConsumerProblem.warning("restored"),
          ConsumerProblem.examining(0),
          ConsumerProblem.awaitsCountChange(1, 2),
          ConsumerProblem.countChange("too old"),
          ConsumerProblem.hung(7, 7),
          ConsumerProblem.hung(7, 8),
          ConsumerProblem.retryLater(7, "down", true).withBatchSize(2).waitingUntil(0),
          ConsumerProblem.reported(new RetryLaterException("down", Duration.ZERO)),
          ConsumerProblem.reported(new UnfitInstanceException("down", Duration.ZERO, null)),
          ConsumerProblem.waitingKeys(7, "down", 0, 1, null),
          ConsumerProblem.waitingKeys(7, "down", 0, 32, "the log has reached its limit"),
          ConsumerProblem.unfit("down", true),
          ConsumerProblem.unfit("down", false));

  @Test
  void shouldEncodeItsKindInItsTextForOtherInstances() {
    assertThat(PROBLEMS)
        .allSatisfy(
            problem ->
                assertThat(ProblemTexts.decodeKind(problem.text(), problem.offset().isPresent()))
                    .isEqualTo(problem.kind()))
        .extracting(ConsumerProblem::kind)
        .containsAll(EnumSet.complementOf(EnumSet.of(ProblemKind.NONE)));
  }
}
