package io.raftlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nothing acknowledged is lost although disks are replaced by older snapshots of themselves. */
@Tag("long")
class RestoredDiskTrialTest {
  private static final int SEEDS = Effort.choose(2, 2, 20);
  private static final long SECONDS = 60;

  @Test
  void shouldLoseNoRecordWhenARolledBackFollowerHearsFromTheLeader() {
    long restored = 0;
    long stopped = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      SimulationResult result = new RestoredDiskTrial(seed, SECONDS, null).run();
      assertThat(result.violation()).as(result.report()).isNull();
      restored += result.counts().getOrDefault("fault.RESTORED", 0L);
      stopped += result.counts().getOrDefault("restored.stopped", 0L);
    }
    assertThat(restored).isGreaterThan(5L * SEEDS);
    assertThat(stopped).isGreaterThan(restored / 2);
  }
}
