package io.raftlog.simulation;

import io.raftlog.simulation.operations.ProgressScenarios;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a consumer group makes progress while a partial fault lasts, or reports why it
 * cannot. Consecutive seeds rotate through the scenarios. Each scenario has a fixed duration, so
 * the {@code seconds} parameter is ignored.
 */
public final class ProgressTrial extends SiteTrial {
  public ProgressTrial(long seed, long seconds, @Nullable PrintStream trace) {
    super("progress", (world, ignored) -> ProgressScenarios.run(world, seed), seed, seconds, trace);
  }
}
