package io.raftlog.spi;

import io.raftlog.NodeId;
import java.util.Map;
import java.util.UUID;

/**
 * A node's identity for its transport's handshake, and the addresses of all members.
 *
 * @param clusterId the cluster's name, see {@link NodeStorage#open}; frames of other clusters are
 *     never delivered
 * @param self this node
 * @param incarnation a random id, created when this node's storage was formatted. A peer may return
 *     with another incarnation, and must be admitted: raftlog decides whether it still has its
 *     vote. A transport may use the incarnation to distinguish two running processes with the same
 *     node id
 * @param addresses the addresses of the 1 to 31 members, this node included, as the application
 *     wrote them. An address may be any text, and no two members share an address. Other nodes may
 *     use a different address for the same member. The transport defines the format, and resolves a
 *     host name again at each connection attempt
 */
public record TransportContext(
    String clusterId, NodeId self, UUID incarnation, Map<NodeId, String> addresses) {
  /** Copies the addresses. */
  public TransportContext {
    addresses = Map.copyOf(addresses);
    if (!addresses.containsKey(self)) {
      throw new IllegalArgumentException("no address for this node itself, " + self);
    }
  }
}
