package io.raftlog.internal.raft.state;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.message.RaftMessage;
import java.util.UUID;

/**
 * The settings of a replica's Raft algorithm.
 *
 * @param self this node
 * @param incarnation the random id that this node's storage received when it was formatted
 * @param plan the members that the log should have when the replica starts
 * @param electionTimeoutNanos a follower starts an election after hearing nothing from its leader
 *     for between one and two times this duration
 * @param heartbeatNanos the interval between an idle leader's heartbeats
 * @param maxAppendBytes the maximum bytes of entries in one append request, which always carries at
 *     least one entry; requests to a follower that is catching up may be larger
 * @param maxInflightBytes the maximum unacknowledged bytes per follower
 * @param maxInflightRequests the maximum unacknowledged requests per follower
 * @param maxUncommittedBytes the maximum bytes of entries that are proposed but not yet committed
 * @param settings the limits of the producer table; used only when the log is bootstrapped
 * @param isReluctant whether this node should lead only when no other node can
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
   * Returns when the next heartbeat is due: at the next multiple of the interval, regardless of
   * when the last message was sent. This aligns the heartbeats of all logs that a node leads, so
   * they wake the node and each follower once, and travel in one packet. Followers also wake at
   * these times, and then process deferred messages ({@link RaftMessage#isDeferrable}).
   *
   * @param nanos monotonic clock
   * @return the first multiple of the interval after {@code nanos}
   */
  public long nextHeartbeatNanos(long nanos) {
    return (Math.floorDiv(nanos, heartbeatNanos) + 1) * heartbeatNanos;
  }
}
