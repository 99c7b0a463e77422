package io.raftlog.internal.shared;

import io.raftlog.ClusterStatus;
import io.raftlog.NodeId;
import java.util.List;
import java.util.Map;

/**
 * The result of a status poll.
 *
 * @param notices the notices of each member that has responded. Other members send only the first
 *     few of each kind
 */
public record MemberPoll(ClusterStatus status, Map<NodeId, List<ReplicaNotice>> notices) {}
