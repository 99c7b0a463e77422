package io.raftlog.internal.shared;

import io.raftlog.RaftLogNode;
import io.raftlog.RaftLogs;
import io.raftlog.StateStatus;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The part of a {@link LogReport} that only a member has. Its size does not depend on the log's
 * consumer groups, so a gauge or a health check may build it for each query.
 *
 * @param stateMachine empty if the node runs no state machine on the log
 * @param hasStateMachine whether a state machine has run on the log, on any member
 * @param blocksClients whether this node has rejected a client's append, and still would, because
 *     it has not started the log's state machine and so cannot validate records
 * @param keyIndex empty if the node does not index the log's keys
 * @param quotas the quotas that all clients share, and then those of each principal that has had
 *     the log open on this member in the last hour. They are measured about once a second
 * @param usedFeatureLevel see {@link RaftLogNode#usedFeatureLevel}
 * @param retainedBytes the stored size of the retained entries; empty if it is not measured yet
 * @param isConfigured whether the node's builder has the log, as opposed to a log created at
 *     runtime
 * @param repairs how often corrupt entries were repaired since this node opened the log
 */
public record ReplicaReport(
    Optional<StateStatus> stateMachine,
    boolean hasStateMachine,
    boolean blocksClients,
    Optional<KeyIndexStatus> keyIndex,
    List<QuotaStatus> quotas,
    OptionalInt usedFeatureLevel,
    OptionalLong retainedBytes,
    boolean isConfigured,
    long repairs) {
  /** The report of a client, or of a member that does not have the log. */
  public static final ReplicaReport NONE =
      new ReplicaReport(
          Optional.empty(),
          false,
          false,
          Optional.empty(),
          List.of(),
          OptionalInt.empty(),
          OptionalLong.empty(),
          false,
          0);

  /** Describes a member's replica of a log, or returns {@link #NONE}. Does not block. */
  public static ReplicaReport of(RaftLogs instance, String logId) {
    return instance instanceof RaftLogNode node ? NodeInternals.of(node).replica(logId) : NONE;
  }
}
