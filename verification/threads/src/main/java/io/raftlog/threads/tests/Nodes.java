package io.raftlog.threads.tests;

import static io.raftlog.threads.Race.check;
import static io.raftlog.threads.Race.failureOf;
import static io.raftlog.threads.Race.resultOf;

import io.raftlog.Consistency;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogException;
import io.raftlog.RaftLogNode;
import io.raftlog.ReadOptions;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Starts in-memory nodes, and checks their logs. */
final class Nodes {
  static final String CLUSTER = "test";
  static final String LOG = "log";

  private Nodes() {}

  /** Returns the builder of a node that is its cluster's only member, and has no logs yet. */
  static RaftLogNode.Builder single(MemoryNetwork network, MemoryStorage storage) {
    return RaftLogNode.builder("a")
        .cluster(CLUSTER)
        .member("a", "a")
        .transport(network.transport())
        .storage(storage);
  }

  /** Starts a single node with {@link #LOG}, whose keys it indexes. */
  static RaftLogNode start(MemoryStorage storage) {
    return single(new MemoryNetwork(), storage).log(LOG).indexKeys(LOG).start();
  }

  static List<Message> event(String text) {
    return List.of(Message.ofText(text));
  }

  static List<String> contents(RaftLog log) throws InterruptedException {
    ReadOptions options = ReadOptions.DEFAULT.withConsistency(Consistency.LINEARIZABLE);
    return resultOf("read", log.read(0, options)).records().stream().map(LogRecord::text).toList();
  }

  /** Checks that each append completes, and that the stored records agree with its outcome. */
  static void checkOutcomes(Map<String, CompletableFuture<?>> appends, List<String> stored)
      throws InterruptedException {
    for (Map.Entry<String, CompletableFuture<?>> append : appends.entrySet()) {
      Throwable failure = failureOf("append " + append.getKey(), append.getValue());
      int copies = Collections.frequency(stored, append.getKey());
      boolean isUnknown =
          failure instanceof RaftLogException known
              && known.fate() == RaftLogException.Fate.UNKNOWN;
      check(
          isUnknown ? copies <= 1 : copies == (failure == null ? 1 : 0),
          "append %s ended with %s, but the log holds %s",
          append.getKey(),
          failure == null ? "success" : failure,
          stored);
    }
  }

  /** Checks that a subscriber or a consumer receives these records next, in this order. */
  static void checkReceives(String who, BlockingQueue<String> received, List<String> expected)
      throws InterruptedException {
    for (String record : expected) {
      String next = received.poll(20, TimeUnit.SECONDS);
      check(record.equals(next), "%s received %s instead of %s", who, next, record);
    }
  }
}
