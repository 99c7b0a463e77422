package io.raftlog.internal.node;

import io.raftlog.LogOptions;
import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.Transport;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The parts and options of a node, already checked.
 *
 * @param members every member's address, this node's included
 * @param transport not started yet
 * @param storage not opened yet
 * @param logs each log's options, by name
 * @param callbacks completes users' futures; null for a thread of the node's own
 */
public record NodeConfig(
    NodeId id,
    String clusterId,
    Map<NodeId, String> members,
    Transport transport,
    NodeStorage storage,
    Map<String, LogOptions> logs,
    @Nullable Executor callbacks,
    boolean leadsOnlyIfItMust) {
  /** The maximum number of members of a cluster. */
  public static final int MAX_MEMBERS = Membership.MAX_VOTERS;

  NodeConfig with(NodeStorage other) {
    return new NodeConfig(
        id, clusterId, members, transport, other, logs, callbacks, leadsOnlyIfItMust);
  }
}
