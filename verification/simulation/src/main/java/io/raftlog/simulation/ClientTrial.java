package io.raftlog.simulation;

import io.raftlog.simulation.operations.ClientScenarios;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the production code of both sides of the client protocol over simulated links. Consecutive
 * seeds rotate through the scenarios. Each scenario has a fixed duration, so the {@code seconds}
 * parameter is ignored.
 */
public final class ClientTrial extends SiteTrial {
  public ClientTrial(long seed, long seconds, @Nullable PrintStream trace) {
    super("clients", (world, ignored) -> ClientScenarios.run(world, seed), seed, seconds, trace);
  }
}
