package io.raftlog.threads.tests;

import static io.raftlog.threads.Race.check;
import static io.raftlog.threads.Race.failureOf;
import static io.raftlog.threads.Race.resultOf;
import static io.raftlog.threads.tests.Nodes.LOG;

import io.raftlog.AppendResult;
import io.raftlog.Events;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.StartAt;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.threads.Race;
import io.raftlog.threads.Schedules;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Races between public calls and the threads of a running node. */
public final class NodeRaces {
  private static final int MAX_FLUSHES = 50;

  private NodeRaces() {}

  /** A flush completes after the earlier appends, and fails if one of them has failed. */
  @Schedules(40)
  public static void flushCoversEarlierAppends() throws Exception {
    try (RaftLogNode node = Nodes.start(new MemoryStorage())) {
      Producer fenced = resultOf("producer", node.log(LOG).producer("p"));
      Producer current = resultOf("producer", node.log(LOG).producer("p"));

      Race.together(() -> appendAndFlush(current, false), () -> appendAndFlush(fenced, true));
    }
  }

  private static void appendAndFlush(Producer producer, boolean mustFail) throws Exception {
    for (int i = 0; i < 3; i++) {
      CompletableFuture<AppendResult> append = producer.append(Message.ofText("a"));
      // Flush repeatedly, so that some flush falls between the steps that complete the append.
      List<CompletableFuture<Void>> flushes = new ArrayList<>();
      List<CompletableFuture<Boolean>> wereLast = new ArrayList<>();
      do {
        CompletableFuture<Void> flush = producer.flush();
        flushes.add(flush);
        wereLast.add(flush.handle((nothing, thrown) -> append.isDone()));
      } while (!append.isDone() && flushes.size() < MAX_FLUSHES);
      for (int each = 0; each < flushes.size(); each++) {
        check(resultOf("flush", wereLast.get(each)), "the flush completed before the append");
        Throwable failure = failureOf("flush", flushes.get(each));
        check((failure != null) == mustFail, "the flush ended with %s after %s", failure, append);
      }
    }
  }

  /** A subscriber and a consumer start during appends. Each receives all records, in order. */
  @Schedules(25)
  public static void readersReceiveEveryRecord() throws Exception {
    try (RaftLogNode node = Nodes.start(new MemoryStorage())) {
      RaftLog log = node.log(LOG);
      Producer producer = resultOf("producer", log.producer("p"));
      List<String> records = List.of("a", "b", "c");
      BlockingQueue<String> subscribed = new LinkedBlockingQueue<>();
      BlockingQueue<String> consumed = new LinkedBlockingQueue<>();

      Race.together(
          () -> log.subscribe(StartAt.earliest(), record -> subscribed.add(record.text())),
          () -> log.consume("group", record -> consumed.add(record.text())),
          () -> {
            for (String record : records) {
              resultOf("append", producer.append(Message.ofText(record)));
            }
          });

      Nodes.checkReceives("the subscriber", subscribed, records);
      Nodes.checkReceives("the consumer", consumed, records);
    }
  }

  /** Of several conditional appends with the same key and version, exactly one is stored. */
  @Schedules(40)
  public static void oneConditionalAppendWins() throws Exception {
    try (RaftLogNode node = Nodes.start(new MemoryStorage())) {
      Events events = node.events(LOG);
      resultOf("last", events.last("key"));
      Queue<String> winners = new ConcurrentLinkedQueue<>();

      Race.together(
          () -> appendIfFirst(events, "a", winners),
          () -> appendIfFirst(events, "b", winners),
          () -> appendIfFirst(events, "c", winners));

      List<String> stored = Nodes.contents(node.log(LOG));
      check(
          stored.size() == 1 && stored.equals(List.copyOf(winners)),
          "%s succeeded, and the log holds %s",
          winners,
          stored);
    }
  }

  private static void appendIfFirst(Events events, String id, Queue<String> winners)
      throws InterruptedException {
    if (resultOf("Events.append", events.append(id, "key", 0, Nodes.event(id))).isAppended()) {
      winners.add(id);
    }
  }
}
