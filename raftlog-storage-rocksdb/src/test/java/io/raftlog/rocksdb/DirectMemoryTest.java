package io.raftlog.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.AppendResult;
import io.raftlog.Compression;
import io.raftlog.LogOptions;
import io.raftlog.RaftLogNode;
import io.raftlog.memory.MemoryNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the storage under the small direct memory limit that container buildpacks set. */
@Timeout(120)
@Tag("jdk")
@Tag("slow")
class DirectMemoryTest {
  private static final int RECORDS = 10;

  @TempDir Path temp;

  /**
   * A child process that runs three nodes, and appends ten 1 MB records concurrently, both before
   * and after a restart.
   */
  static final class Cluster {
    private Cluster() {}

    public static void main(String[] args) {
      for (int first = 0; first <= RECORDS; first += RECORDS) {
        List<RaftLogNode> nodes = start(Path.of(args[0]));
        List<CompletableFuture<AppendResult>> appends = new ArrayList<>();
        for (int i = first; i < first + RECORDS; i++) {
          appends.add(nodes.get(0).log("orders").append("p", i, new byte[1_000_000]));
        }
        appends.forEach(CompletableFuture::join);
        for (RaftLogNode node : nodes) {
          assertThat(node.log("orders").status().failure()).isEmpty();
        }
        nodes.forEach(RaftLogNode::close);
      }
      System.out.println("passed");
    }

    private static List<RaftLogNode> start(Path directory) {
      MemoryNetwork network = new MemoryNetwork();
      List<RaftLogNode> nodes = new ArrayList<>();
      for (String id : List.of("n1", "n2", "n3")) {
        nodes.add(
            RaftLogNode.builder(id)
                .cluster("c")
                .member("n1", "a:1")
                .member("n2", "b:1")
                .member("n3", "c:1")
                .transport(network.transport())
                .storage(RocksDbStorage.at(directory.resolve(id)))
                .log("orders", LogOptions.builder().compression(Compression.OFF).build())
                .start());
      }
      return nodes;
    }
  }

  @Test
  void shouldWriteAndRecoverBatchesThatAreLargerThanDirectMemory() throws IOException {
    try (TestProcess process =
        new TestProcess(Cluster.class, temp, "-XX:MaxDirectMemorySize=10M", "-Xmx512m")) {
      assertThat(process.out.readLine()).isEqualTo("passed");
    }
  }
}
