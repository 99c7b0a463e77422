package io.raftlog.internal.consumer.assignment;

import io.raftlog.NodeId;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts how many slices each application instance has, over all groups whose slices this node
 * assigns. Valid for one assignment round.
 */
final class InstanceLoads {
  private final Map<Long, NodeId> instanceByConsumer;
  private final Map<NodeId, Integer> slices = new HashMap<>();

  InstanceLoads(Map<Long, NodeId> instanceByConsumer) {
    this.instanceByConsumer = instanceByConsumer;
  }

  /** Adds to the slice count of a consumer's instance. Has no effect if the consumer has left. */
  void add(long consumer, int count) {
    NodeId instance = instanceByConsumer.get(consumer);
    if (instance != null) {
      slices.merge(instance, count, Integer::sum);
    }
  }

  int of(GroupMember consumer) {
    return slices.getOrDefault(instanceByConsumer.get(consumer.id()), 0);
  }
}
