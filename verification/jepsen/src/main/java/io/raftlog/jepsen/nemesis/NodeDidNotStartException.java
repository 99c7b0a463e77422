package io.raftlog.jepsen.nemesis;

import java.util.List;

/** Reports nodes that did not respond in time after a restart. */
final class NodeDidNotStartException extends RuntimeException {
  private static final long serialVersionUID = 1;

  NodeDidNotStartException(List<String> nodes) {
    super(String.join(",", nodes));
  }
}
