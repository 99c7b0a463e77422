package io.raftlog.internal.core.state;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.message.RaftMessage;
import java.util.UUID;

/**
 * The settings of a replica's Raft algorithm.
 *
 * @param self this node
 * @param incarnation this node's incarnation
 * @param plan the plan at the start of the replica
 * @param electionTimeoutNanos a follower starts an election after one to two of these without a
 *     message from its leader
 * @param heartbeatNanos the interval between an idle leader's heartbeats
 * @param maxAppendBytes most bytes of entries in one append request, but one entry at least;
 *     requests for a follower that catches up may grow beyond it
 * @param maxInflightBytes most bytes sent to one follower and not yet acknowledged
 * @param maxInflightRequests most requests sent to one follower and not yet acknowledged
 * @param maxUncommittedBytes most bytes of entries proposed and not yet committed
 * @param settings the limits of the producer table; used only when the log is formed
 * @param isReluctant whether this node leads only if it must
 */
public record CoreConfig(
    NodeId self,
    UUID incarnation,
    MemberPlan plan,
    long electionTimeoutNanos,
    long heartbeatNanos,
    int maxAppendBytes,
    long maxInflightBytes,
    int maxInflightRequests,
    long maxUncommittedBytes,
    LogSettings settings,
    boolean isReluctant) {
  /**
   * When the next heartbeat is due: at the next multiple of the interval, whenever the last message
   * was sent. So the heartbeats of all logs that a node leads are due together: they wake the node
   * and each follower once, and travel in one packet. Followers also run at these times, and then
   * process deferred messages ({@link RaftMessage#isDeferrable}).
   *
   * @param nanos steady clock
   * @return the first multiple of the interval after {@code nanos}
   */
  public long nextBeatNanos(long nanos) {
    return (Math.floorDiv(nanos, heartbeatNanos) + 1) * heartbeatNanos;
  }
}
