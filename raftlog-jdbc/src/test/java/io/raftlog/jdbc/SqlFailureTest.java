package io.raftlog.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.RetryLaterException;
import io.raftlog.jdbc.SqlFailure.Outcome;
import io.raftlog.jdbc.SqlFailure.Phase;
import io.raftlog.jdbc.SqlFailure.Situation;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests whether each SQL failure fails the delivery attempt, makes the consumer wait, or marks the
 * instance as unfit.
 */
class SqlFailureTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # failure  | phase          | records | history      | outcome
          # A batch is split, unless its handler has not begun or has asked to wait.
          40P01      | IN_HANDLER     | 2       |              | FAIL
          08006      | IN_HANDLER     | 2       |              | FAIL
          42P01      | IN_HANDLER     | 2       |              | FAIL
          25P03      | AFTER_HANDLER  | 2       |              | FAIL
          postponed  | IN_HANDLER     | 2       |              | WAIT
          40P01      | BEFORE_HANDLER | 2       |              | WAIT
          # The record.
          other      | IN_HANDLER     | 1       |              | FAIL
          23505      | AFTER_HANDLER  | 1       |              | FAIL
          54000      | IN_HANDLER     | 1       |              | FAIL
          42601      | IN_HANDLER     | 1       |              | FAIL
          57014      | IN_HANDLER     | 1       |              | FAIL
          25P04      | AFTER_HANDLER  | 1       |              | FAIL
          53400      | IN_HANDLER     | 1       |              | FAIL
          25P03      | AFTER_HANDLER  | 1       | idle before  | FAIL
          42P01      | IN_HANDLER     | 1       | five minutes | FAIL
          3F000      | IN_HANDLER     | 1       | five minutes | FAIL
          42S22      | IN_HANDLER     | 1       | five minutes | FAIL
          0A000      | IN_HANDLER     | 1       | five minutes | FAIL
          # The environment.
          postponed  | IN_HANDLER     | 1       |              | WAIT
          08006      | IN_HANDLER     | 1       |              | WAIT
          57P01      | IN_HANDLER     | 1       |              | WAIT
          53100      | IN_HANDLER     | 1       |              | WAIT
          25006      | IN_HANDLER     | 1       |              | WAIT
          40P01      | IN_HANDLER     | 1       |              | WAIT
          55P03      | IN_HANDLER     | 1       |              | WAIT
          HYT00      | IN_HANDLER     | 1       |              | WAIT
          42P01      | IN_HANDLER     | 1       |              | WAIT
          3F000      | IN_HANDLER     | 1       |              | WAIT
          26000      | IN_HANDLER     | 1       | five minutes | WAIT
          42P05      | IN_HANDLER     | 1       | five minutes | WAIT
          42703      | IN_HANDLER     | 1       |              | WAIT
          42883      | IN_HANDLER     | 1       |              | WAIT
          42501      | IN_HANDLER     | 1       |              | WAIT
          42S02      | IN_HANDLER     | 1       |              | WAIT
          42P10      | IN_HANDLER     | 1       |              | WAIT
          0A000      | IN_HANDLER     | 1       |              | WAIT
          28000      | IN_HANDLER     | 1       | five minutes | WAIT
          28P01      | IN_HANDLER     | 1       | five minutes | WAIT
          3D000      | IN_HANDLER     | 1       | five minutes | WAIT
          own table  | IN_HANDLER     | 1       | five minutes | WAIT
          25P03      | IN_HANDLER     | 1       |              | WAIT
          57014      | BEFORE_HANDLER | 1       |              | WAIT
          57014      | AFTER_HANDLER  | 1       |              | WAIT
          other      | BEFORE_HANDLER | 1       |              | WAIT
          empty pool | BEFORE_HANDLER | 1       |              | WAIT
          # This instance.
          empty pool | BEFORE_HANDLER | 1       | unreachable  | UNFIT
          28000      | BEFORE_HANDLER | 2       | unreachable  | UNFIT
          """)
  void shouldClassifyEachFailure(
      String failure, Phase phase, int records, String history, Outcome expected) {
    Situation situation =
        new Situation(
            phase,
            records,
            "unreachable".equals(history),
            "idle before".equals(history),
            Duration.ofSeconds("five minutes".equals(history) ? 300 : 299));
    Exception wrapped = new IllegalStateException(exception(failure));

    assertThat(SqlFailure.of(wrapped).outcome(situation)).isEqualTo(expected);
  }

  private static Exception exception(String name) {
    return switch (name) {
      case "other" -> new IllegalArgumentException();
      case "postponed" -> new RetryLaterException("later", Duration.ZERO, exception("23505"));
      case "empty pool" -> new SQLTransientConnectionException("timed out");
      case "own table" -> new SQLException("permission denied for table raftlog_outbox", "42501");
      default -> new SQLException("failed", name);
    };
  }

  @Test
  void shouldPreferATimeoutToTheLostConnectionThatFollowsIt() {
    Exception failedRollback = exception("08003");
    failedRollback.addSuppressed(new IllegalStateException(exception("25P03")));

    assertThat(SqlFailure.of(failedRollback)).isEqualTo(SqlFailure.IDLE_TIMEOUT);
    assertThat(SqlFailure.of(new SQLException("closed", "08006", exception("25P04"))))
        .isEqualTo(SqlFailure.LIMIT);
  }

  @Test
  void shouldEndTheSearchIfCausesFormACycle() {
    Exception inner = new Exception();
    Exception outer = new Exception(inner);
    inner.initCause(outer);

    assertThat(SqlFailure.of(outer)).isEqualTo(SqlFailure.RECORD);
  }
}
