package io.raftlog.simulation;

import io.raftlog.simulation.operations.ReleaseScenario;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/**
 * Changes the logs in the members' builders. Every third seed has five voters, the others three.
 */
public final class ReleaseTrial extends SiteTrial {
  public ReleaseTrial(long seed, long seconds, @Nullable PrintStream trace) {
    super(
        "releases",
        (world, faultSeconds) -> ReleaseScenario.run(world, seed % 3 == 0 ? 5 : 3, faultSeconds),
        seed,
        seconds,
        trace);
  }
}
