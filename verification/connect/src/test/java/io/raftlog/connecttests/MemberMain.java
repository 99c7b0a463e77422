package io.raftlog.connecttests;

import io.raftlog.ClientAccess;
import io.raftlog.ClientRights;
import io.raftlog.LogOptions;
import io.raftlog.RaftLogNode;
import io.raftlog.Retention;
import io.raftlog.netty.NettyClients;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A member process. Its arguments are the id, the members, the client address and the data
 * directory.
 */
final class MemberMain {
  static final String TOKEN = "token-of-the-connector";

  private MemberMain() {}

  public static void main(String[] args) throws IOException {
    try (RaftLogNode node =
        RaftLogNode.builder(args[0])
            .cluster("shop")
            .members(args[1])
            .transport(NettyTransport.builder().build())
            .storage(RocksDbStorage.at(Path.of(args[3])))
            .log("orders", LogOptions.builder().retention(Retention.NEEDED).build())
            .log("backlog")
            .log("plain")
            .log("transactional")
            .start()) {
      node.serveClients(
          NettyClients.listen(args[2]),
          ClientAccess.ofToken(TOKEN, ClientRights.of("tests").allowAll("*")));
      System.in.readAllBytes(); // until the test's process ends
    }
  }
}
