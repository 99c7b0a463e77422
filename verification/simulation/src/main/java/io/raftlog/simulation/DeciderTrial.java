package io.raftlog.simulation;

import io.raftlog.simulation.operations.Bank;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/** Compares the decisions of members and clients with a sequential model. */
public final class DeciderTrial extends SiteTrial {
  public DeciderTrial(long seed, long seconds, @Nullable PrintStream trace) {
    super("deciders", Bank::run, seed, seconds, trace);
  }
}
