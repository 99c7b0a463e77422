package io.raftlog.cli;

import io.raftlog.RaftLogNode;
import io.raftlog.admin.AdminServer;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Builds a test's nodes and admin endpoints. As a registered extension, it closes everything that
 * it has started after each test. Owned by the test's thread.
 */
final class TestCluster implements AfterEachCallback {
  final MemoryNetwork network = new MemoryNetwork();
  final List<RaftLogNode> nodes = new ArrayList<>();
  final List<AdminServer> servers = new ArrayList<>();

  /** Returns a builder for the only member of a separate cluster. */
  static RaftLogNode.Builder singleNode(String id) {
    return new TestCluster().builder(id, id);
  }

  /** Returns a builder with in-memory storage and no logs. Each member's address is its id. */
  RaftLogNode.Builder builder(String id, String... members) {
    RaftLogNode.Builder builder =
        RaftLogNode.builder(id)
            .cluster("test")
            .transport(network.transport())
            .storage(new MemoryStorage());
    for (String member : members) {
      builder.member(member, member);
    }
    return builder;
  }

  RaftLogNode start(RaftLogNode.Builder builder) {
    RaftLogNode node = builder.start();
    nodes.add(node);
    return node;
  }

  /** Returns a builder for an endpoint on a free loopback port that accepts the shell's token. */
  static AdminServer.Builder endpoint(RaftLogNode node) {
    return AdminServer.builder(node).address("127.0.0.1:0").token(Shell.TOKEN);
  }

  AdminServer serve(RaftLogNode node) {
    return serve(endpoint(node));
  }

  AdminServer serve(AdminServer.Builder builder) {
    AdminServer server = builder.start();
    servers.add(server);
    return server;
  }

  static String address(AdminServer server) {
    return "127.0.0.1:" + server.address().getPort();
  }

  /** Closes the endpoints and then the nodes. The test may start new nodes afterwards. */
  void close() {
    servers.forEach(AdminServer::close);
    servers.clear();
    nodes.forEach(RaftLogNode::close);
    nodes.clear();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    close();
  }
}
