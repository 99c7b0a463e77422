package io.raftlog.trials.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.Consistency;
import io.raftlog.Events;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogException;
import io.raftlog.RaftLogNode;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.harness.NodeMain;
import io.raftlog.harness.TrialException;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * A member that increments counters, which all members share. Each event is the counter's number of
 * earlier events and a request id. The process exits if it sees a wrong history.
 *
 * <p>The command {@code run FIRST} starts making the requests from that number on, and {@code
 * pause} ends them. The command {@code close} closes the node, and {@code check} compares the index
 * with a scan.
 */
public final class CounterMain {
  private static final String LOG = "counters";
  private static final int KEYS = 20;

  private final String nodeId;
  private final RaftLog log;
  private final Events events;
  private volatile boolean isPaused;

  private CounterMain(String nodeId, RaftLogNode node) {
    this.nodeId = nodeId;
    this.log = node.log(LOG);
    this.events = node.events(LOG);
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    NodeMain main = NodeMain.begin(arguments);
    try (RaftLogNode node =
        main.builder("events")
            .transport(NettyTransport.builder().build())
            .storage(RocksDbStorage.at(main.data()))
            .log(LOG)
            .indexKeys(LOG)
            .start()) {
      CounterMain counters = new CounterMain(main.nodeId(), node);
      NodeMain.obey(
          line -> {
            String[] words = line.split(" ", -1);
            switch (words[0]) {
              case "run" -> NodeMain.inThread("load", () -> counters.run(Long.parseLong(words[1])));
              case "pause" -> counters.isPaused = true;
              case "close" -> close(node);
              case "check" -> NodeMain.tell("events", counters.check());
              default -> throw new IllegalArgumentException(line);
            }
          });
    }
  }

  private static void close(RaftLogNode node) {
    node.close();
    NodeMain.tell("closed", 1);
  }

  private void run(long first) throws InterruptedException {
    for (long request = first; !isPaused; request++) {
      while (!tryIncrement("counter-" + request % KEYS, nodeId + "-" + request)) {
        TimeUnit.MILLISECONDS.sleep(5);
      }
      NodeMain.tell("done", request + 1);
      TimeUnit.MILLISECONDS.sleep(20); // Otherwise the leader wins nearly every conflict.
    }
    NodeMain.tell("paused", 1);
  }

  /** Returns whether the request is stored, possibly by an earlier attempt or process. */
  private boolean tryIncrement(String key, String id) {
    try {
      List<String> history = new ArrayList<>();
      long version = events.read(key, 0, record -> history.add(text(record))).join();
      checkCounts(key, history);
      boolean isStored = history.stream().anyMatch(event -> event.endsWith(" " + id));
      if (isStored) {
        TrialException.unless(events.find(id, key).join().isPresent(), id + " was not found");
        return true;
      }
      Message event = Message.of((history.size() + " " + id).getBytes(UTF_8));
      return events.append(id, key, version, List.of(event)).join().isAppended();
    } catch (CompletionException e) {
      if (e.getCause() instanceof RaftLogException) {
        return false;
      }
      throw e;
    }
  }

  private static void checkCounts(String key, List<String> history) {
    for (int count = 0; count < history.size(); count++) {
      TrialException.unless(
          history.get(count).startsWith(count + " "),
          "event " + count + " of " + key + " is " + history.get(count));
    }
  }

  /** Checks the index against a scan of the log, and returns the number of distinct requests. */
  private long check() {
    Map<String, List<String>> scanned = new TreeMap<>();
    ReadOptions options = ReadOptions.DEFAULT.withConsistency(Consistency.LINEARIZABLE);
    ReadResult read;
    long offset = 0;
    do {
      read = log.read(offset, options).join();
      for (LogRecord record : read.records()) {
        String key = UTF_8.decode(Objects.requireNonNull(record.key())).toString();
        scanned.computeIfAbsent(key, unused -> new ArrayList<>()).add(text(record));
      }
      offset = read.nextOffset();
    } while (offset < read.endOffset());
    scanned.forEach(this::checkHistory);
    List<String> ids =
        scanned.values().stream().flatMap(List::stream).map(CounterMain::id).toList();
    TrialException.unless(ids.stream().distinct().count() == ids.size(), "an id is stored twice");
    return ids.size();
  }

  private void checkHistory(String key, List<String> scanned) {
    List<String> indexed = new ArrayList<>();
    events.read(key, 0, record -> indexed.add(text(record))).join();
    TrialException.unless(indexed.equals(scanned), "the index has another history of " + key);
    checkCounts(key, indexed);
    String first = id(indexed.get(0));
    TrialException.unless(events.find(first, key).join().isPresent(), first + " was not found");
  }

  private static String id(String event) {
    return event.substring(event.indexOf(' ') + 1);
  }

  private static String text(LogRecord record) {
    return UTF_8.decode(record.payload()).toString();
  }
}
