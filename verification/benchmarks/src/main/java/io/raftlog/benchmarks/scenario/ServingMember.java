package io.raftlog.benchmarks.scenario;

import static io.raftlog.harness.NodeMain.tell;

import io.raftlog.RaftLogNode;
import io.raftlog.benchmarks.contender.RaftLogNodes;
import io.raftlog.benchmarks.load.MemoryUse;
import io.raftlog.benchmarks.load.ProcessCounters;
import io.raftlog.harness.NodeMain;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.Waiting;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.IOException;

/**
 * A member's process in the {@link ClientsScenario}. It prints only in response to commands on
 * standard input, so that status reporting does not add to its CPU time. It exits when standard
 * input closes.
 */
public final class ServingMember {
  private ServingMember() {}

  /**
   * Runs the member. The arguments are its id, the directory, and {@code id=host:port} for each
   * member.
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    NodeMain main = NodeMain.begin(arguments);
    try (RaftLogNode node =
        main.builder(RaftLogNodes.CLUSTER)
            .transport(NettyTransport.builder().build())
            .storage(RocksDbStorage.at(main.data()))
            .log(LocalCluster.LOG)
            .start()) {
      NodeMain.obey(
          line -> {
            String[] words = line.split(" ", -1);
            execute(node, words);
            tell("done", Long.parseLong(words[0]));
          });
    }
  }

  /**
   * Executes one input line, which consists of a sequence number, a command and an optional
   * argument.
   */
  private static void execute(RaftLogNode node, String[] words) throws InterruptedException {
    switch (words[1]) {
      case "serve" -> {
        RaftLogNodes.serveClients(node, words[2]);
        Waiting.until("the node to be ready", ProcessCluster.LIMIT, node::isReady);
      }
      case "time" -> {
        ProcessCounters now = ProcessCounters.now();
        tell("nanos", now.nanos());
        tell("cpuNanos", now.cpuNanos());
      }
      case "memory" -> {
        MemoryUse use = MemoryUse.afterCollection();
        tell("heapBytes", use.heapBytes());
        use.residentBytes().ifPresent(bytes -> tell("residentBytes", bytes));
      }
      default -> throw new IllegalArgumentException("no such command: " + words[1]);
    }
  }
}
