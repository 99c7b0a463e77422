package io.raftlog.internal.handles.consume.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the decision table that chooses a consumer's next step after its handler fails. */
class FailureRuleTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # failure,   records, used attempts, releasing, next,           unfit
          EXCEPTION,   5,       0,             false,     DELIVER_SINGLY, false
          TIMEOUT,     5,       0,             false,     DELIVER_SINGLY, false
          EXCEPTION,   1,       0,             false,     USE_ATTEMPT,    false
          EXCEPTION,   1,       3,             false,     USE_ATTEMPT,    false
          TIMEOUT,     1,       0,             false,     USE_ATTEMPT,    true
          TIMEOUT,     1,       1,             false,     USE_ATTEMPT,    false
          ENVIRONMENT, 1,       2,             false,     WAIT,           false
          ENVIRONMENT, 5,       0,             false,     WAIT,           false
          INSTANCE,    1,       2,             false,     WAIT,           true
          INSTANCE,    5,       0,             false,     WAIT,           true
          EXCEPTION,   1,       2,             true,      HAND_OVER,      false
          EXCEPTION,   5,       0,             true,      HAND_OVER,      false
          ENVIRONMENT, 1,       0,             true,      WAIT,           false
          TIMEOUT,     1,       1,             true,      USE_ATTEMPT,    false
          """)
  void shouldFollowTheDecisionTable(
      FailureRule.Failure failure,
      int records,
      int usedAttempts,
      boolean isReleasing,
      FailureRule.Next next,
      boolean isUnfit) {
    assertThat(FailureRule.decide(failure, records, usedAttempts, isReleasing))
        .isEqualTo(new FailureRule.Outcome(next, isUnfit));
  }
}
