package io.raftlog.simulation;

import io.raftlog.simulation.operations.ReadinessScenario;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/**
 * Probes the readiness of whole nodes, first during ordinary changes and then during a lasting
 * fault. Consecutive seeds rotate through the faults. The {@code seconds} parameter is ignored.
 */
public final class ReadinessTrial extends SiteTrial {
  public ReadinessTrial(long seed, long seconds, @Nullable PrintStream trace) {
    super(
        "readiness", (world, ignored) -> ReadinessScenario.run(world, seed), seed, seconds, trace);
  }
}
