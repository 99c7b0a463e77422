package io.raftlog;

import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A node's view of another member of a log.
 *
 * @param node the member
 * @param connected whether this node can send to the member; a member that has just died may seem
 *     connected for some seconds. Always true if the transport does not report its connections
 * @param problem why the last attempt to connect failed, for instance because of a wrong address.
 *     The leader also reports why a connected member cannot catch up: its release cannot read the
 *     log, or an entry is corrupted. Every node reports a member's full disk, once the leader knows
 *     of it. A node without a leader reports a member that was bootstrapped separately or runs on
 *     an older copy of its data, and the absent voters that such a copy must wait for. Empty if
 *     there is no problem
 * @param behind on the leader, how many committed records the member has not stored yet; 0 when it
 *     has caught up. Empty on other nodes, and until the member has responded to this leader
 */
public record PeerStatus(
    NodeId node, boolean connected, Optional<String> problem, OptionalLong behind) {
  /** Checks for null. */
  public PeerStatus {
    Objects.requireNonNull(node, "node must not be null");
    Objects.requireNonNull(problem, "problem must not be null");
    Objects.requireNonNull(behind, "behind must not be null");
  }
}
