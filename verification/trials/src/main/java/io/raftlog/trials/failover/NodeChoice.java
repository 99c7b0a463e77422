package io.raftlog.trials.failover;

import io.raftlog.RaftLog;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/** Chooses the node on which a producer appends; any node works. Owned by one thread. */
final class NodeChoice {
  private final List<Supplier<RaftLog>> nodes;
  private final IntPredicate isCutOff;
  private int current;

  /**
   * Starts with the node at index {@code first}. The logs are suppliers because a restarted node
   * has a new {@link RaftLog}.
   *
   * @param isCutOff whether the node with the given index has been cut off
   */
  NodeChoice(List<Supplier<RaftLog>> nodes, int first, IntPredicate isCutOff) {
    this.isCutOff = isCutOff;
    this.nodes = List.copyOf(nodes);
    this.current = first % nodes.size();
  }

  RaftLog log() {
    return nodes.get(current).get();
  }

  /**
   * Whether the current node has been cut off. Its pending appends fail only once it has closed.
   */
  boolean isCutOff() {
    return isCutOff.test(current);
  }

  void moveOn() {
    current = (current + 1) % nodes.size();
  }
}
