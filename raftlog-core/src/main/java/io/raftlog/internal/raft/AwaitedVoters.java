package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import java.util.List;

/**
 * The voters that a replica without a leader is waiting for. Both lists are sorted.
 *
 * @param silent the voters that have sent no election message for a whole election timeout
 * @param withOtherMembers the voters that try to bootstrap the log with other members
 */
public record AwaitedVoters(List<NodeId> silent, List<NodeId> withOtherMembers) {
  public static final AwaitedVoters NONE = new AwaitedVoters(List.of(), List.of());
}
