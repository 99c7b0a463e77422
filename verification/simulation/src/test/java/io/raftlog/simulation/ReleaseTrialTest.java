package io.raftlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.simulation.cluster.Counters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Releases change the declared logs under faults. */
@Tag("scaled")
@Tag("slow")
class ReleaseTrialTest {
  @Test
  void shouldKeepEveryRecordWhileReleasesAddAndDropLogs() {
    Counters total = new Counters();
    for (long seed = 1; seed <= Effort.choose(2, 30, 500); seed++) {
      SimulationResult result = new ReleaseTrial(seed, 20, null).run();
      assertThat(result.violation()).as(result::report).isNull();
      total.addAll(result.counters());
    }

    assertThat(total.of("release.addLog")).isPositive();
    assertThat(total.of("release.trim")).isPositive();
  }
}
