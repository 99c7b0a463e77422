package io.raftlog.jepsen.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * Directs the requests of clients to one log that was created at runtime.
 *
 * @param servers the nodes
 * @param id the log's name and formation id, as {@code NAME@FORMATION}; a later log of the same
 *     name has another formation id
 */
record CreatedLog(Servers servers, String id) implements Servers {
  @Override
  public List<String> running() {
    return servers.running();
  }

  @Override
  public InetSocketAddress control(String node) {
    return servers.control(node);
  }

  @Override
  public NodeConnection open(String node) throws IOException {
    return NodeConnection.open(control(node), Requests.on(id));
  }
}
