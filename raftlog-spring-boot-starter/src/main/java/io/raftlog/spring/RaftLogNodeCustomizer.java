package io.raftlog.spring;

import io.raftlog.RaftLogNode;

/** A bean that changes the node's builder after the properties were applied. */
@FunctionalInterface
public interface RaftLogNodeCustomizer {
  /** Called once, before the node starts. */
  void customize(RaftLogNode.Builder builder);
}
