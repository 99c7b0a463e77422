package io.raftlog.examples.console;

import io.raftlog.RaftLogNode;
import io.raftlog.admin.AdminServer;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;

/** Three members in one process, each of which serves the console on a loopback port. */
public record DemoCluster(List<Member> members, String token, String readOnlyToken) {
  private static final List<String> IDS = List.of("n1", "n2", "n3");

  /** A node and its admin endpoint. */
  public record Member(RaftLogNode node, AdminServer admin) {
    /** Stops the endpoint and the node. */
    public void stop() {
      admin.close();
      node.close();
    }
  }

  /**
   * Starts the members. They store their data in a new subdirectory of the path in the system
   * property {@code data}.
   */
  public static DemoCluster start(List<String> logs) throws IOException {
    return start(logs, (id, storage) -> {});
  }

  /** Starts the members, after {@code configure} has received each member's id and storage. */
  public static DemoCluster start(
      List<String> logs, BiConsumer<String, RocksDbStorage.Builder> configure) throws IOException {
    Path parent = Files.createDirectories(Path.of(System.getProperty("data", "target")));
    Path data = Files.createTempDirectory(parent, "console-");
    String addresses = freeAddresses();
    String token = UUID.randomUUID().toString();
    String readOnlyToken = UUID.randomUUID().toString();
    List<Member> members = new ArrayList<>();
    for (String id : IDS) {
      RocksDbStorage.Builder storage = RocksDbStorage.builder(data.resolve(id));
      configure.accept(id, storage);
      RaftLogNode.Builder builder =
          RaftLogNode.builder(id)
              .cluster("shop")
              .members(addresses)
              .transport(NettyTransport.builder().build())
              .storage(storage.build());
      logs.forEach(builder::log);
      RaftLogNode node = builder.start();
      AdminServer admin =
          AdminServer.builder(node)
              .address("127.0.0.1:0")
              .token(token)
              .readOnlyToken(readOnlyToken)
              .console(true)
              .start();
      members.add(new Member(node, admin));
    }
    return new DemoCluster(List.copyOf(members), token, readOnlyToken);
  }

  /** Chooses ports below the ephemeral range, so that no outgoing connection can take them. */
  private static String freeAddresses() throws IOException {
    List<String> addresses = new ArrayList<>();
    int firstPort = 20_000 + IDS.size() * (int) (ProcessHandle.current().pid() % 3_000);
    for (int port = firstPort; addresses.size() < IDS.size(); port++) {
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        addresses.add(IDS.get(addresses.size()) + "=127.0.0.1:" + socket.getLocalPort());
      } catch (BindException e) {
        if (port >= firstPort + 100) {
          throw e;
        }
      }
    }
    return String.join(",", addresses);
  }

  /** Returns the nodes, in the order of their ids. */
  public List<RaftLogNode> nodes() {
    return members.stream().map(Member::node).toList();
  }

  /** Prints the address of each member's console, and the tokens. */
  public void printAccess() {
    for (Member member : members) {
      System.out.printf(
          "Console of %s:   http://127.0.0.1:%s/%n",
          member.node().id(), member.admin().address().getPort());
    }
    System.out.println("Admin token:     " + token);
    System.out.println("Read-only token: " + readOnlyToken);
  }
}
