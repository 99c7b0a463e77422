package io.raftlog.simulation.cluster;

/** What {@link SimulatedThreads} know of their process. */
public interface SimulatedProcess {
  /** The node's id and the number of its start. */
  String session();

  boolean isAlive();

  boolean isPaused();

  /** The time of the process' steady clock. */
  long nowNanos();

  long wallMillis();
}
