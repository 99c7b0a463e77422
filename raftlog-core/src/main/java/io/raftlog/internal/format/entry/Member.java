package io.raftlog.internal.format.entry;

import io.raftlog.NodeId;
import java.util.UUID;

/**
 * Identifies a voter by its node id and the id of its storage, which is called its
 * <i>incarnation</i>. A node whose disk was wiped has a new incarnation, and therefore does not
 * count as the same voter.
 *
 * @param node the node's id
 * @param incarnation the random id that the node's storage got when it was formatted
 */
public record Member(NodeId node, UUID incarnation) {}
