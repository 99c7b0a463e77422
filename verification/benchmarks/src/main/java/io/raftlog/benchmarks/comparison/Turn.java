package io.raftlog.benchmarks.comparison;

/**
 * One entrant's work in one round.
 *
 * @param records the number of records
 * @param seconds the elapsed time
 * @param cpuSeconds the CPU time of all of the contender's processes
 * @param compilerSeconds the part of {@code cpuSeconds} that the JIT compiler used
 * @param idleShare the share of all the machine's cores that was idle, from 0 to 1
 * @param medianMillis the median latency; 0 if the load measures no latency
 * @param p99Millis the 99th percentile of the latency; 0 if the load measures no latency
 */
public record Turn(
    int records,
    double seconds,
    double cpuSeconds,
    double compilerSeconds,
    double idleShare,
    double medianMillis,
    double p99Millis) {
  /** A JVM is warm while its JIT compiler uses fewer cores than this. */
  static final double WARM_COMPILER_CORES = 0.2;

  /** Returns how many cores the JIT compiler used. */
  public double compilerCores() {
    return compilerSeconds / seconds;
  }
}
