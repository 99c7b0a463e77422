package io.raftlog.spi;

/**
 * The latency of one acknowledged append, divided into four parts that do not overlap.
 *
 * @param waitingNanos from the call until the append was last handed to a leader: batching, earlier
 *     appends, elections
 * @param diskNanos the time from then until the commit during which this node was writing the log
 *     to its storage. The network and the other members work meanwhile
 * @param networkNanos the rest of the time until this node knew of the commit: the network, and the
 *     other members with their disks
 * @param callbackNanos from then until the callback executor began to complete the future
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
