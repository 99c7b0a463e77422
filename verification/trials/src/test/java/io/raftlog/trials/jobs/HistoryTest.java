package io.raftlog.trials.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.trials.jobs.History.Findings;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Checks that {@link History} detects each kind of anomaly, using two jobs with the ids 10 and 11.
 */
class HistoryTest {
  private static final Map<Long, Long> RESULTS = Map.of(10L, 1L, 11L, 2L);

  private static History withLeases(long... leases) {
    History history = new History(new Scenario(leases.length, 100, Scenario.Kill.NONE, false));
    for (int number = 0; number < leases.length; number++) {
      history.submitted(number, 10L + number);
      history.leased(number, 1, leases[number]);
      history.completed(number, leases[number]);
    }
    return history;
  }

  @Test
  void shouldAcceptACorrectHistory() {
    assertThat(withLeases(1, 2).compare(RESULTS, Set.of())).isEqualTo(Findings.NONE);
  }

  @Test
  void shouldFindAMissingJobAndAReplacedResult() {
    assertThat(withLeases(1, 2).compare(Map.of(10L, 7L), Set.of()))
        .isEqualTo(new Findings(2, 0, 0));
  }

  @Test
  void shouldFindDuplicateLeasesCompletionsAndJobs() {
    History history = withLeases(1, 2);
    history.leased(0, 1, 1);
    history.completed(1, 2);
    assertThat(history.compare(RESULTS, Set.of(12L))).isEqualTo(new Findings(0, 3, 0));
  }

  @Test
  void shouldFindAJobThatOvertookAnother() {
    assertThat(withLeases(2, 1).compare(Map.of(10L, 2L, 11L, 1L), Set.of()))
        .isEqualTo(new Findings(0, 0, 1));
  }
}
