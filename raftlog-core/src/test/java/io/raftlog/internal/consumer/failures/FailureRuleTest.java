package io.raftlog.internal.consumer.failures;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the decision table that chooses a consumer's next step after its handler fails. */
class FailureRuleTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # failure,   records, releasing, next
          EXCEPTION,   5,       false,     SPLIT_BATCH
          TIMEOUT,     5,       false,     SPLIT_BATCH
          EXCEPTION,   1,       false,     USE_ATTEMPT
          TIMEOUT,     1,       false,     USE_ATTEMPT
          ENVIRONMENT, 1,       false,     WAIT
          ENVIRONMENT, 5,       false,     WAIT
          INSTANCE,    1,       false,     WAIT
          INSTANCE,    5,       false,     WAIT
          KEY,         5,       false,     SPLIT_BATCH
          KEY,         1,       false,     PARK_KEY
          KEY,         1,       true,      PARK_KEY
          EXCEPTION,   1,       true,      HAND_OVER
          EXCEPTION,   5,       true,      HAND_OVER
          ENVIRONMENT, 1,       true,      WAIT
          TIMEOUT,     1,       true,      USE_ATTEMPT
          """)
  void shouldFollowTheDecisionTable(
      FailureRule.Failure failure, int records, boolean isReleasing, FailureRule.Next next) {
    assertThat(FailureRule.decide(failure, records, isReleasing)).isEqualTo(next);
  }
}
