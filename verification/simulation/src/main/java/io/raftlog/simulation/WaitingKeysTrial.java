package io.raftlog.simulation;

import io.raftlog.simulation.operations.WaitingKeysScenario;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/** Runs a consumer group in which many keys wait, through restarts, faults and a backup. */
public final class WaitingKeysTrial extends SiteTrial {
  public WaitingKeysTrial(long seed, long seconds, @Nullable PrintStream trace) {
    super("waitingKeys", WaitingKeysScenario::run, seed, seconds, trace);
  }
}
