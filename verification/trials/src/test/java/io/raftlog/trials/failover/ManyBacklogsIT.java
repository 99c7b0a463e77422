package io.raftlog.trials.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.LogOptions;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.harness.ChildProcess;
import io.raftlog.harness.JavaProcess;
import io.raftlog.harness.NodeMain;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.Waiting;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import io.raftlog.trials.CapturedConsole;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A member copies 300 logs, which together are three times as large as each member's heap. */
@Tag("long")
@Tag("full")
class ManyBacklogsIT {
  private static final List<String> LOGS =
      IntStream.range(0, 300).mapToObj(i -> "log-" + i).toList();
  private static final int RECORDS = 13;
  private static final int PAYLOAD_BYTES = 200 << 10;

  @Test
  void shouldCopyAllLogsWithoutRunningOutOfMemory(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
    JavaProcess jvm =
        JavaProcess.QUICK.withNativeAccess().with("-Xmx256m", "-XX:+ExitOnOutOfMemoryError");
    ProcessCluster cluster =
        new ProcessCluster(directory, jvm, Member.class, 3, new CapturedConsole().console());
    try {
      List.of("n1", "n2", "n3").forEach(cluster::start);
      cluster.await("the start", () -> cluster.least("ready") == 1);
      cluster.kill(cluster.node("n3"));
      ChildProcess leader = cluster.node("n1");
      leader.command("fill");
      cluster.await("the appends", () -> leader.told("complete") == 1);

      ChildProcess lagging = cluster.start("n3");
      lagging.command("await");

      cluster.await("the copy", () -> lagging.told("complete") == 1);
      assertThat(directory.resolve("n1.log")).content().doesNotContain("OutOfMemoryError");
    } finally {
      cluster.killAll();
    }
  }

  /**
   * Responds to each command once its logs are complete. The command {@code fill} appends first.
   */
  public static final class Member {
    private Member() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
      NodeMain main = NodeMain.begin(arguments);
      RaftLogNode.Builder builder =
          main.builder("backlogs")
              .leadsOnlyIfItMust(!main.nodeId().equals("n1"))
              .transport(NettyTransport.builder().build())
              .storage(RocksDbStorage.at(main.data()));
      LogOptions options = LogOptions.builder().electionTimeout(Duration.ofSeconds(2)).build();
      LOGS.forEach(name -> builder.log(name, options));
      try (RaftLogNode node = builder.start()) {
        List<RaftLog> logs = LOGS.stream().map(node::log).toList();
        Waiting.until("readiness", ProcessCluster.LIMIT, node::isReady);
        NodeMain.tell("ready", 1);
        NodeMain.obey(
            line -> {
              if (line.equals("fill")) {
                logs.forEach(Member::fill);
              }
              Waiting.until(
                  "all records",
                  ProcessCluster.LIMIT,
                  () -> logs.stream().allMatch(log -> log.status().endOffset() == RECORDS));
              NodeMain.tell("complete", 1);
            });
      }
    }

    private static void fill(RaftLog log) {
      SplittableRandom random = new SplittableRandom(1);
      IntStream.range(0, RECORDS)
          .mapToObj(
              sequence -> {
                byte[] payload = new byte[PAYLOAD_BYTES];
                random.nextBytes(payload);
                return log.append("load", sequence, payload);
              })
          .toList()
          .forEach(CompletableFuture::join);
    }
  }
}
