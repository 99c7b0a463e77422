package io.raftlog.internal.format.entry;

import io.raftlog.NodeId;
import java.util.UUID;

/**
 * A voter: a node in one of its incarnations. The same node id with a wiped disk is another
 * incarnation, which is not this member.
 *
 * @param node the node's id
 * @param incarnation the random id that the node's storage got when it was formatted
 */
public record Member(NodeId node, UUID incarnation) {}
