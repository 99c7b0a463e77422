package io.raftlog.simulation;

import io.raftlog.simulation.operations.ShutdownScenario;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/**
 * Closes members that wait for a majority. Odd seeds have three members, and even seeds five. The
 * {@code seconds} parameter is ignored.
 */
public final class ShutdownTrial extends SiteTrial {
  public ShutdownTrial(long seed, long seconds, @Nullable PrintStream trace) {
    super(
        "shutdown",
        (world, ignored) -> ShutdownScenario.run(world, seed % 2 == 0 ? 5 : 3),
        seed,
        seconds,
        trace);
  }
}
