package io.raftlog.internal.node;

import io.raftlog.LogOptions;
import io.raftlog.NodeId;
import io.raftlog.internal.backup.folder.BackupSchedule;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.Transport;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The validated configuration of a node.
 *
 * @param members every member's address, this node's included
 * @param transport the transport, which must not have been started
 * @param storage the storage, which must not have been opened
 * @param logs the options of each statically configured log, by name
 * @param indexedLogs the names or patterns of the logs whose keys this node indexes
 * @param callbacks the executor that completes the application's futures, or null to use the node's
 *     own callback thread
 * @param majorityWait see {@link io.raftlog.RaftLogNode.Builder#closeWaitsForMajority}
 * @param backup the scheduled backup, or null for none
 */
public record NodeConfig(
    NodeId id,
    String clusterId,
    Map<NodeId, String> members,
    Transport transport,
    NodeStorage storage,
    Map<String, LogOptions> logs,
    Set<String> indexedLogs,
    @Nullable Executor callbacks,
    boolean leadsOnlyIfItMust,
    Duration majorityWait,
    BackupSchedule.@Nullable Settings backup) {
  /** The maximum number of members of a cluster. */
  public static final int MAX_MEMBERS = Membership.MAX_VOTERS;

  NodeConfig with(NodeStorage other) {
    return new NodeConfig(
        id,
        clusterId,
        members,
        transport,
        other,
        logs,
        indexedLogs,
        callbacks,
        leadsOnlyIfItMust,
        majorityWait,
        backup);
  }
}
