package io.raftlog.simulation;

import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/** A {@link Simulation} without membership changes. Most mutation tests use this kind of run. */
public final class FixedMembersTrial implements SeededRun {
  private final Simulation simulation;

  /** See {@link Simulation#Simulation(long, long, PrintStream)}. */
  public FixedMembersTrial(long seed, long seconds, @Nullable PrintStream trace) {
    this.simulation = new Simulation(seed, seconds, trace, false);
  }

  @Override
  public SimulationResult run() {
    return simulation.run();
  }
}
