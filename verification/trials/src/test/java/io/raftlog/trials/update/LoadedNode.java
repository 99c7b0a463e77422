package io.raftlog.trials.update;

import io.raftlog.LogStatus;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * A node with a producer that appends until it is closed. The last release's class loader may load
 * this class, so the test calls it through JDK interfaces. {@link BooleanSupplier} tells whether
 * the node is the leader, and {@link LongSupplier} how many appends were acknowledged.
 */
public final class LoadedNode implements AutoCloseable, BooleanSupplier, LongSupplier {
  private final RaftLogNode node;
  private final CompletableFuture<Void> load;
  private volatile long acknowledged;
  private volatile boolean stopped;

  public LoadedNode(
      String id,
      Map<String, String> addresses,
      Path directory,
      long sequence,
      boolean indexesKeys,
      List<String> addedLogs) {
    RaftLogNode.Builder builder = builder(id, addresses, directory);
    addedLogs.forEach(builder::log);
    if (indexesKeys) {
      builder.indexKeys("log").indexKeys(DecidedDeposits.LOG).indexKeys(DecidedDeposits.SNAPSHOTS);
    }
    node = builder.start();
    acknowledged = sequence;
    load = CompletableFuture.runAsync(() -> append(id, sequence), task -> new Thread(task).start());
  }

  static RaftLogNode.Builder builder(String id, Map<String, String> addresses, Path directory) {
    RaftLogNode.Builder builder = RaftLogNode.builder(id).cluster("update");
    addresses.forEach(builder::member);
    return builder
        .transport(NettyTransport.builder().build())
        .storage(RocksDbStorage.at(directory.resolve(id)))
        .log("log");
  }

  private void append(String producer, long first) {
    for (long sequence = first; !stopped; sequence++) {
      // Every eighth record is large enough to be compressed.
      log().append(producer, sequence, new byte[sequence % 8 == 0 ? 5_000 : 100]).join();
      acknowledged = sequence + 1;
    }
  }

  RaftLogNode node() {
    return node;
  }

  RaftLog log() {
    return node.log("log");
  }

  @Override
  public boolean getAsBoolean() {
    return log().status().role() == LogStatus.Role.LEADER;
  }

  @Override
  public long getAsLong() {
    load.getNow(null);
    return acknowledged;
  }

  public void awaitReady(Duration timeout) throws InterruptedException, TimeoutException {
    node.awaitReady(timeout);
  }

  /** Appends a record to an added log, and returns its offset. */
  public long appendTo(String logId, long sequence) {
    return node.log(logId).append("added", sequence, new byte[1]).join().offset();
  }

  public void stopLoad() {
    stopped = true;
    load.join();
  }

  @Override
  public void close() {
    try (node) {
      stopLoad();
    }
  }
}
