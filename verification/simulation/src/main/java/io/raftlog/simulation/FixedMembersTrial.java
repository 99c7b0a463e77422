package io.raftlog.simulation;

import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Simulation} whose members never change. Most mutants have their recorded seeds from it.
 */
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
