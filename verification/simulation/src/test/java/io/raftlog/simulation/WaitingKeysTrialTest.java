package io.raftlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.simulation.cluster.Counters;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Many waiting keys stay in order, and keep waiting through restarts and a restore. */
class WaitingKeysTrialTest {
  private static final long SECONDS = 10;

  @Tag("scaled")
  @Test
  void shouldKeepTheOrderAndTheWaitsOfManyKeys() {
    Counters total = new Counters();
    for (long seed = 1L + Effort.skippedSeeds(2); seed <= Effort.choose(2, 5, 200); seed++) {
      SimulationResult result = new WaitingKeysTrial(seed, SECONDS, null).run();
      assertThat(result.violation()).as(result::report).isNull();
      total.addAll(result.counters());
    }

    assertThat(List.of("waitingKeys.manyKeys", "waitingKeys.restore"))
        .allMatch(name -> total.of(name) > 0);
  }

  @Tag("slow")
  @Test
  void shouldReplayTheSameEventsForTheSameSeed() {
    assertThat(new WaitingKeysTrial(1, SECONDS, null).run().traceHash())
        .isEqualTo(new WaitingKeysTrial(1, SECONDS, null).run().traceHash());
  }
}
