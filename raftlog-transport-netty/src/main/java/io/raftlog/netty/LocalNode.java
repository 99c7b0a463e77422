package io.raftlog.netty;

import io.raftlog.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The objects that all connections of a started transport share.
 *
 * @param identity this node's identity
 * @param links the connections with each other member; only {@link Peers} changes the map
 * @param settings the transport's configuration
 * @param delivery passes received frames on
 * @param log writes the node's log lines
 */
record LocalNode(
    PeerIdentity identity,
    Map<NodeId, PeerChannels> links,
    TransportSettings settings,
    Delivery delivery,
    NodeLogger log) {
  LocalNode {
    links = new ConcurrentHashMap<>(links);
  }
}
