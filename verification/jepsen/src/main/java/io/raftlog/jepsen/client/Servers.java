package io.raftlog.jepsen.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;

/** Gives clients the running nodes and their addresses. Thread-safe. */
public interface Servers {
  /** Returns the nodes whose process is running or paused. */
  List<String> running();

  /** The address of a node's control port. */
  InetSocketAddress control(String node);

  /** Connects to a node; see {@link NodeConnection#open}. */
  default NodeConnection open(String node) throws IOException {
    return NodeConnection.open(control(node));
  }
}
