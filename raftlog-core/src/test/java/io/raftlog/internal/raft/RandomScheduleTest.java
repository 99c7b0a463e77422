package io.raftlog.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs random fault schedules that include two cases that the simulator lacks: two running copies
 * of one node, and an earlier disk that returns after a wipe.
 *
 * <p>For a longer run, set {@code -Draftlog.core.seeds=20000} and optionally {@code
 * -Draftlog.core.firstSeed}. A failure reports its seed.
 */
@Tag("long")
final class RandomScheduleTest {
  private static final long FIRST_SEED = Long.getLong("raftlog.core.firstSeed", 1);
  private static final long SEEDS =
      Long.getLong("raftlog.core.seeds", "full".equals(System.getProperty("effort")) ? 400 : 100);

  @Test
  void shouldStaySafeAndRecoverWhateverHappens() {
    long appended = 0;
    long wiped = 0;
    long swapped = 0;
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      RandomSchedule schedule = new RandomSchedule(seed);
      try {
        schedule.run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(
            "replay with: mvn -pl raftlog-core test -Dtest=RandomScheduleTest"
                + " -Draftlog.core.seeds=1 -Draftlog.core.firstSeed="
                + seed,
            e);
      }
      appended += schedule.appended;
      wiped += schedule.wiped;
      swapped += schedule.swapped;
    }
    if (SEEDS >= 100) {
      assertThat(appended).as("appended").isGreaterThan(10 * SEEDS);
      assertThat(wiped).as("wiped").isGreaterThan(SEEDS / 2);
      assertThat(swapped).as("swapped").isGreaterThan(SEEDS / 10);
    }
  }
}
