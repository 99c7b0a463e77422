package io.raftlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.simulation.cluster.Counters;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Handlers that do not wait for their writes lose no result, and keep the order of each key. */
class PipelineTrialTest {
  private static final long SECONDS = 15;

  @Tag("scaled")
  @Test
  void shouldCommitOnlyRecordsWhoseResultsAreStored() {
    Counters total = new Counters();
    for (long seed = 1L + Effort.skippedSeeds(2); seed <= Effort.choose(2, 10, 300); seed++) {
      SimulationResult result = new PipelineTrial(seed, SECONDS, null).run();
      assertThat(result.violation()).as(result::report).isNull();
      total.addAll(result.counters());
    }

    assertThat(List.of("pipelines.stored", "pipelines.failed", "pipelines.logged"))
        .allMatch(name -> total.of(name) > 0);
  }

  @Tag("slow")
  @Test
  void shouldReplayTheSameEventsForTheSameSeed() {
    assertThat(new PipelineTrial(1, SECONDS, null).run().traceHash())
        .isEqualTo(new PipelineTrial(1, SECONDS, null).run().traceHash());
  }
}
