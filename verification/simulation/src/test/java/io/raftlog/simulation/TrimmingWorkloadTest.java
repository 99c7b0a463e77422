package io.raftlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the simulator's random runs actually exercise trims and snapshots. */
class TrimmingWorkloadTest {
  /** Any seed works, but starting here covers all events within a few runs. */
  private static final long FIRST_SEED = 29;

  private static final long MAX_SEEDS = 100;
  private static final long SECONDS = 20;

  @Test
  @Tag("long")
  void shouldExerciseTrimsSnapshotsAndRestartsDuringRestore() {
    runUntilCounted(
        seed -> new Simulation(seed, SECONDS, null),
        "log.trims.byRetention",
        "log.trims.byHand",
        "log.retentionChanges",
        "log.retentionMix.OUTDATED",
        "log.retentionMix.UNDECLARED",
        "log.retentionMix.CANARY",
        "log.retentionLengthenings",
        "client.limits.raised",
        "disk.deletedEntries",
        "client.deletions.done",
        "client.reads.trimmed",
        "client.subscriptions.gaps",
        "snapshot.installed",
        "snapshot.restartsWhileRestoring");
  }

  @Test
  @Tag("slow")
  void shouldInstallSnapshotsWhileProducersAreEvicted() {
    runUntilCounted(seed -> new ForgettingTrial(seed, SECONDS, null), "snapshot.installed");
  }

  private static void runUntilCounted(LongFunction<SeededRun> runs, String... events) {
    List<String> missing = new ArrayList<>(List.of(events));
    for (long seed = FIRST_SEED; seed < FIRST_SEED + MAX_SEEDS && !missing.isEmpty(); seed++) {
      SimulationResult result = runs.apply(seed).run();
      assertThat(result.violation()).as(result::report).isNull();
      missing.removeIf(event -> result.counters().of(event) > 0);
    }
    assertThat(missing).isEmpty();
  }
}
