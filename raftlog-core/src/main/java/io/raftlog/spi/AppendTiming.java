package io.raftlog.spi;

/**
 * The latency of one acknowledged append, divided into four parts that do not overlap.
 *
 * @param waitingNanos the time from the call until the append was last passed to a leader. It
 *     includes batching, waiting for earlier appends, and elections
 * @param diskNanos the time that this node spent writing the log to its storage, between passing
 *     the append to the leader and its commit. The network and the other members work concurrently
 * @param networkNanos the rest of the time until this node learned of the commit, which is spent on
 *     the network and on the other members and their disks
 * @param callbackNanos the time from learning of the commit until the callback executor began to
 *     complete the future
 */
public record AppendTiming(
    long waitingNanos, long diskNanos, long networkNanos, long callbackNanos) {
  /**
   * Returns the time from the call to the acknowledgement.
   *
   * @return the sum of the parts
   */
  public long totalNanos() {
    return waitingNanos + diskNanos + networkNanos + callbackNanos;
  }
}
