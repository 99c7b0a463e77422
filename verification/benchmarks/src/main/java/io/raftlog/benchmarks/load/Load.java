package io.raftlog.benchmarks.load;

import org.HdrHistogram.Histogram;

/** One entrant's work in a row of the comparison, which it repeats in each turn. */
public interface Load {
  /** The number of significant digits of a latency. */
  int DIGITS = 3;

  /** Sets the rate of the next turns, in records per second, if this load has a fixed rate. */
  default void pace(int perSecond) {}

  /** Does the work before a turn that is not measured. */
  default void prepare() {}

  /**
   * Runs one turn, up to its last record.
   *
   * @return the latencies in nanoseconds; empty if the load measures no latency
   */
  Histogram run() throws InterruptedException;
}
