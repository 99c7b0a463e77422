package io.raftlog.internal.shared;

import io.raftlog.RaftLogNode;

/** What raftlog's other modules need from a node beyond the public API. Thread-safe. */
public interface NodeInternals {
  /** Returns the internals of a node. */
  static NodeInternals of(RaftLogNode node) {
    return NodeAccess.internalsOf(node);
  }
}
