package io.raftlog.console;

import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.examples.console.DemoCluster;
import io.raftlog.table.Table;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/**
 * A cluster with faults of which no consumer complains: a full disk on n3, a paused group whose
 * records were trimmed, and an elected task that always fails.
 */
public final class VerdictFixture {
  private VerdictFixture() {}

  /** Runs until the standard input is closed. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    long free = new File(System.getProperty("data")).getUsableSpace();
    DemoCluster cluster =
        DemoCluster.start(
            List.of("mails", "shared"),
            (id, storage) -> {
              if (id.equals("n3")) {
                storage.diskReserveBytes(free * 3 / 2).diskWarningBytes(free * 2);
              }
            });
    List<Table> tables = cluster.nodes().stream().map(node -> Table.host(node, "shared")).toList();
    loseRecords(cluster.nodes().get(0));
    tables.get(1).elect("importer", term -> new CountDownLatch(1).await());
    tables
        .get(0)
        .elect(
            "nightly-report",
            Duration.ofMillis(300),
            term -> {
              throw new IllegalStateException("the bucket is missing");
            });
    cluster.printAccess();
    System.in.transferTo(OutputStream.nullOutputStream());
    System.exit(0);
  }

  private static void loseRecords(RaftLogNode node) throws InterruptedException {
    RaftLog log = node.log("mails");
    log.subscription("sender").join().close();
    log.pause("sender").join();
    try (var producer = log.producer("shop").join()) {
      for (int i = 0; i < 5; i++) {
        // If n3 wins the first election, appends are rejected until it has transferred leadership.
        producer.whenRoom(() -> producer.append(new byte[100])).join();
      }
    }
    log.trimBefore(3).join();
    log.consume("archive", record -> {});
  }
}
