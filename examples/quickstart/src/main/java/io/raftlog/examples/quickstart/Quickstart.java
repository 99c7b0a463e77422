package io.raftlog.examples.quickstart;

import io.raftlog.BlockingProducer;
import io.raftlog.BlockingRaftLog;
import io.raftlog.LogRecord;
import io.raftlog.LogStatus;
import io.raftlog.RaftLogNode;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeoutException;

/**
 * Publishes the lines of a file through three nodes, stops the leader in the middle, starts it
 * again, and compares the log of every node with the file. In a service, each node runs in a
 * process of its own.
 */
public final class Quickstart {
  private static final String LOG = "lines";

  private static final List<String> ADDRESSES = Addresses.free(3);

  private Quickstart() {}

  /**
   * Runs the quickstart. The system property {@code input} names the file, and {@code records} sets
   * the number of lines to publish.
   */
  public static void main(String[] arguments) throws Exception {
    String file = System.getProperty("input", "examples/quickstart/orders.txt");
    List<byte[]> lines = Input.lines(Path.of(file), System.getProperty("records"));
    Path data = Files.createDirectories(Path.of(System.getProperty("data", "target")));
    boolean verified = run(lines, Files.createTempDirectory(data, "quickstart-"));
    say("{\"records\":%d,\"verified\":%b}", lines.size(), verified);
    System.exit(verified ? 0 : 1);
  }

  /** Runs the scenario, and returns whether every node's log then contains exactly these lines. */
  static boolean run(List<byte[]> lines, Path directory)
      throws InterruptedException, TimeoutException {
    List<RaftLogNode> nodes = new ArrayList<>();
    try {
      for (String id : List.of("n1", "n2", "n3")) {
        nodes.add(start(id, directory));
      }
      for (RaftLogNode node : nodes) {
        node.awaitReady(Duration.ofMinutes(1));
      }
      say("n1, n2 and n3 run, with their data in %s", directory);
      int half = lines.size() / 2;
      publish(lines, half, nodes);
      say("published %,d of %,d lines, through all three", half, lines.size());

      RaftLogNode leader = awaitLeader(nodes);
      long stopNanos = System.nanoTime();
      nodes.remove(leader);
      leader.close();
      publish(lines, half + 1, nodes);
      long millis = (System.nanoTime() - stopNanos) / 1_000_000;
      say("stopped %s, the leader; the next line was in the log after %d ms", leader.id(), millis);

      publish(lines, lines.size(), nodes);
      say("published the other lines, through the other two");
      nodes.add(start(leader.id().toString(), directory));
      say("started %s again", leader.id());

      boolean verified = true;
      for (RaftLogNode node : nodes) {
        boolean same = hasExactly(lines, node);
        say("%s has %s", node.id(), same ? "every line once, in order" : "OTHER RECORDS");
        verified &= same;
      }
      return verified;
    } finally {
      nodes.forEach(RaftLogNode::close);
    }
  }

  private static RaftLogNode start(String id, Path directory) {
    return RaftLogNode.builder(id)
        .cluster("quickstart")
        .member("n1", ADDRESSES.get(0))
        .member("n2", ADDRESSES.get(1))
        .member("n3", ADDRESSES.get(2))
        .transport(NettyTransport.builder().build())
        .storage(RocksDbStorage.at(directory.resolve(id)))
        .log(LOG)
        .start();
  }

  /**
   * Publishes the lines before {@code end} that are not in the log yet, through each node in turn.
   */
  private static void publish(List<byte[]> lines, int end, List<RaftLogNode> nodes)
      throws InterruptedException {
    int next = 0;
    for (int turn = 0; next < end; turn++) {
      BlockingRaftLog log = nodes.get(turn % nodes.size()).log(LOG).blocking();
      // The log tracks each producer's last sequence number, which identifies the next line to
      // publish.
      try (BlockingProducer producer = log.producer("publisher")) {
        next = (int) producer.lastSequence() + 1;
        if (next < end) {
          producer.appendMessages(Input.firstBatch(lines.subList(next, end)));
        }
      }
    }
  }

  private static RaftLogNode awaitLeader(List<RaftLogNode> nodes) throws InterruptedException {
    while (true) {
      for (RaftLogNode node : nodes) {
        if (node.log(LOG).status().role() == LogStatus.Role.LEADER) {
          return node;
        }
      }
      Thread.sleep(10);
    }
  }

  private static boolean hasExactly(List<byte[]> lines, RaftLogNode node)
      throws InterruptedException {
    ReadOptions whenComplete =
        ReadOptions.DEFAULT.withAtLeast(lines.size()).withWaitFor(Duration.ofMinutes(1));
    long next = 0;
    while (next < lines.size()) {
      ReadResult result = node.log(LOG).blocking().read(next, whenComplete.withMaxRecords(1_000));
      for (LogRecord record : result.records()) {
        if (!Arrays.equals(record.payloadBytes(), lines.get((int) record.offset()))) {
          return false;
        }
      }
      next = result.nextOffset();
    }
    return node.log(LOG).status().endOffset() == lines.size();
  }

  private static void say(String format, Object... values) {
    System.out.printf(Locale.ROOT, format + "%n", values);
  }
}
