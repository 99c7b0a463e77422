package io.raftlog.packaging.program;

import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.AdminServer;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Starts a node, appends a record, reads it, and prints the overview of the admin endpoint. */
public final class Program {
  private static final String TOKEN = "0123456789abcdef";

  private Program() {}

  /** Runs the program. The arguments are the node's address and its data directory. */
  public static void main(String[] args) throws IOException {
    try (RaftLogNode node =
        RaftLogNode.builder("n1")
            .cluster("modules")
            .member("n1", args[0])
            .transport(NettyTransport.builder().build())
            .storage(RocksDbStorage.at(Path.of(args[1])))
            .log("orders")
            .start()) {
      RaftLog log = node.log("orders");
      log.append("program", 0, "from a module".getBytes(StandardCharsets.UTF_8)).join();
      for (LogRecord record : log.read(0).join().records()) {
        System.out.println(new String(record.payloadBytes(), StandardCharsets.UTF_8));
      }
      System.out.println(overview(node));
    }
  }

  private static String overview(RaftLogNode node) throws IOException {
    try (AdminServer server =
        AdminServer.builder(node).address("127.0.0.1:0").token(TOKEN).start()) {
      URI uri = URI.create("http://127.0.0.1:" + server.address().getPort() + "/v1/overview");
      URLConnection http = uri.toURL().openConnection(Proxy.NO_PROXY);
      http.setRequestProperty("Authorization", "Bearer " + TOKEN);
      try (InputStream body = http.getInputStream()) {
        return new String(body.readAllBytes(), StandardCharsets.UTF_8);
      }
    }
  }
}
