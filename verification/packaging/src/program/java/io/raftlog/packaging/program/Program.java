package io.raftlog.packaging.program;

import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Starts a node at an address, with its data in a directory; appends a record, and reads it. */
public final class Program {
  private Program() {}

  /** Runs the program. The arguments are the node's address and its data directory. */
  public static void main(String[] args) {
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
    }
  }
}
