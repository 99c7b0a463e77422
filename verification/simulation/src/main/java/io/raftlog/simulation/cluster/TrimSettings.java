package io.raftlog.simulation.cluster;

import io.raftlog.Retention;
import java.time.Duration;

/**
 * How the logs of a run are trimmed.
 *
 * @param retention that of all nodes' options
 * @param firstCallNanos the time of the first trim by hand, or change of the retention
 * @param callIntervalNanos the mean time between such calls; 0 for no calls
 */
public record TrimSettings(Retention retention, long firstCallNanos, long callIntervalNanos) {
  public static final TrimSettings NEVER = new TrimSettings(Retention.FOREVER, 0, 0);

  private static final long MILLI = 1_000_000;

  public static TrimSettings draw(SeededRandom random) {
    if (random.chance(0.25)) {
      return NEVER;
    }
    long interval = random.logUniform(200, 10_000) * MILLI;
    if (random.chance(0.3)) {
      // The first trim entry comes late, when nodes have restarted from checkpoints without marks.
      return new TrimSettings(
          Retention.FOREVER, random.logUniform(3_000, 40_000) * MILLI, interval);
    }
    return new TrimSettings(drawRetention(random), 0, random.chance(0.4) ? 0 : interval);
  }

  public static Retention drawRetention(SeededRandom random) {
    Duration age = Duration.ofMillis(random.chance(0.5) ? 0 : random.logUniform(50, 10_000));
    long bytes = random.chance(0.5) ? 0 : random.logUniform(100, 50_000);
    long held = random.chance(0.2) ? 0 : random.logUniform(100, 20_000);
    return new Retention(age, bytes, random.chance(0.4) ? Retention.DEFAULT_HELD_BYTES : held);
  }
}
