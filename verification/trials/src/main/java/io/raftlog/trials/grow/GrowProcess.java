package io.raftlog.trials.grow;

import static io.raftlog.harness.NodeMain.tell;

import io.raftlog.Consistency;
import io.raftlog.LogRecord;
import io.raftlog.MemberStatus;
import io.raftlog.Members;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.harness.NodeMain;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import io.raftlog.harness.Waiting;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * A child process of {@link GrowTrial} that runs one node. Each line on standard input holds a
 * number and a command. After executing the command, the process prints {@code done} with that
 * number. It exits when standard input closes, or when any call fails. Owned by the main thread.
 */
public final class GrowProcess {
  static final String BUILDER_LOG = "configured";
  static final String CREATED_LOG = "created";
  static final List<String> LOGS = List.of(BUILDER_LOG, CREATED_LOG);

  /**
   * The delay between appends. On a small host, it leaves CPU time for the nodes that are starting.
   */
  private static final long PAUSE_MILLIS = 20;

  private final String id;
  private final RaftLogNode node;
  private final List<Thread> appenders = new ArrayList<>();
  private volatile boolean stopped;

  private GrowProcess(String id, RaftLogNode node) {
    this.id = id;
    this.node = node;
  }

  /**
   * Runs the node. The arguments are its id, the test's directory, and {@code id=host:port} for
   * each known member.
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    NodeMain main = NodeMain.begin(arguments);
    try (RaftLogNode node =
        main.builder("grow")
            .transport(NettyTransport.builder().build())
            .storage(RocksDbStorage.at(main.data()))
            .log(BUILDER_LOG)
            .start()) {
      GrowProcess process = new GrowProcess(main.nodeId(), node);
      tell("done", 0);
      NodeMain.obey(
          line -> {
            String[] words = line.split(" ", -1);
            process.execute(words);
            tell("done", Long.parseLong(words[0]));
          });
    }
  }

  private void execute(String[] words) throws InterruptedException {
    Members members = node.members();
    switch (words[1]) {
      case "create" -> node.createLog(CREATED_LOG).join();
      case "add" -> members.add(words[2], words[3]).join();
      case "remove" -> members.remove(words[2]).join();
      case "replace" -> members.replace(words[2], words[3], words[4]).join();
      case "await-removal" ->
          Waiting.until("the removal", ProcessCluster.LIMIT, members::isRemoved);
      case "await-voters" ->
          Waiting.until(
              "the voters " + words[2], ProcessCluster.LIMIT, () -> voters().equals(words[2]));
      case "append" -> LOGS.forEach(this::startAppending);
      case "stop" -> {
        stopped = true;
        for (Thread appender : appenders) {
          appender.join();
        }
      }
      case "count" -> LOGS.forEach(this::count);
      default -> throw new TrialException("no such command: " + words[1]);
    }
  }

  private String voters() {
    return node.members().status().join().members().stream()
        .filter(MemberStatus::voting)
        .map(member -> member.node().value())
        .sorted()
        .collect(Collectors.joining(","));
  }

  private void startAppending(String name) {
    Thread appender = new Thread(() -> append(name), "append-" + name);
    appenders.add(appender);
    appender.start();
  }

  /**
   * Appends until stopped. Failed appends are deliberately not retried, so a single failure ends
   * the process.
   */
  private void append(String name) {
    RaftLog log = node.log(name);
    long slowestNanos = 0;
    for (long sequence = 0; !stopped; sequence++) {
      long beganNanos = System.nanoTime();
      log.append(id, sequence, payload(name, id, sequence)).join();
      slowestNanos = Math.max(slowestNanos, System.nanoTime() - beganNanos);
      tell(name + ".appended", sequence + 1);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
    }
    tell(name + ".slowest", TimeUnit.NANOSECONDS.toMillis(slowestNanos));
  }

  /**
   * Checks the order and the bytes of all records. Prints each producer's count, and a checksum.
   */
  private void count(String name) {
    RaftLog log = node.log(name);
    long end = log.endOffset(Consistency.LINEARIZABLE).join();
    Map<String, Long> counts = new TreeMap<>();
    CRC32C checksum = new CRC32C();
    for (long offset = 0; offset < end; ) {
      ReadResult read = log.read(offset, ReadOptions.DEFAULT).join();
      for (LogRecord record : read.records()) {
        long sequence = counts.merge(record.producerId(), 1L, Long::sum) - 1;
        byte[] expected = payload(name, record.producerId(), sequence);
        TrialException.unless(
            Arrays.equals(record.payloadBytes(), expected),
            "log " + name + " has a wrong record at offset " + record.offset());
        checksum.update(expected);
      }
      offset = read.nextOffset();
    }
    counts.forEach((producer, count) -> tell(name + ".of." + producer, count));
    tell(name + ".end", end);
    tell(name + ".checksum", checksum.getValue());
  }

  private static byte[] payload(String log, String producer, long sequence) {
    return (log + " " + producer + " " + sequence).getBytes(StandardCharsets.UTF_8);
  }
}
