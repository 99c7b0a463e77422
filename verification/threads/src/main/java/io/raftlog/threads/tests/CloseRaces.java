package io.raftlog.threads.tests;

import static io.raftlog.threads.Race.check;
import static io.raftlog.threads.Race.failureOf;
import static io.raftlog.threads.Race.resultOf;
import static io.raftlog.threads.tests.Nodes.LOG;

import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.ClientAccess;
import io.raftlog.ClientRights;
import io.raftlog.Consistency;
import io.raftlog.ConsumeHandler;
import io.raftlog.ConsumerFeed;
import io.raftlog.Events;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogException;
import io.raftlog.RaftLogNode;
import io.raftlog.RaftLogs;
import io.raftlog.ReadOptions;
import io.raftlog.Replicated;
import io.raftlog.StartAt;
import io.raftlog.StateMachine;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.threads.Race;
import io.raftlog.threads.Schedules;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;

/**
 * Races between public calls and the close of a node, a client or a consumer, or the deletion of a
 * log. Every call must complete, and the outcome of an append must agree with the log.
 */
public final class CloseRaces {
  private static final String TOKEN = "0123456789abcdef0123456789abcdef";

  private CloseRaces() {}

  @Schedules(40)
  public static void callsDuringNodeClose() throws Exception {
    MemoryStorage storage = new MemoryStorage();
    RaftLogNode node = Nodes.start(storage);
    Calls calls = new Calls(node.log(LOG), node.events(LOG));

    calls.raceWith(() -> close(node));

    try (RaftLogNode restarted = Nodes.start(storage.reopened())) {
      Nodes.checkOutcomes(calls.appends, Nodes.contents(restarted.log(LOG)));
    }
  }

  /** Only reads, because other calls make it rare that a read is queued during the close. */
  @Schedules(30)
  public static void readsDuringNodeClose() throws Exception {
    RaftLogNode node = Nodes.start(new MemoryStorage());
    RaftLog log = node.log(LOG);
    Race.Action read = () -> readToEnd(log);

    Race.during(node::close, Collections.nCopies(6, read));
  }

  /** Unlike a close, a deletion does not wait for the appends that have begun. */
  @Schedules(50)
  public static void callsDuringDeletion() throws Exception {
    try (RaftLogNode node =
        Nodes.single(new MemoryNetwork(), new MemoryStorage()).indexKeys(LOG).start()) {
      Calls calls = new Calls(resultOf("createLog", node.createLog(LOG)), node.events(LOG));

      calls.raceWith(() -> resultOf("deleteLog", node.deleteLog(LOG)));
    }
  }

  @Schedules(25)
  public static void callsDuringClientClose() throws Exception {
    MemoryNetwork network = new MemoryNetwork();
    try (RaftLogNode node =
        Nodes.single(network, new MemoryStorage()).log(LOG).indexKeys(LOG).start()) {
      RaftLogClient client = startClient(node, network);
      Calls calls = new Calls(client.log(LOG), client.events(LOG));

      calls.raceWith(() -> close(client));

      Nodes.checkOutcomes(calls.appends, Nodes.contents(node.log(LOG)));
    }
  }

  @Schedules(25)
  public static void clientCallsDuringDeletion() throws Exception {
    MemoryNetwork network = new MemoryNetwork();
    try (RaftLogNode node = Nodes.single(network, new MemoryStorage()).start()) {
      resultOf("createLog", node.createLog(LOG));
      RaftLogClient client = startClient(node, network);
      RaftLog log = client.log(LOG);
      resultOf("append", log.append("first", 0, Message.ofText("first")));

      Race.during(
          () -> resultOf("deleteLog", node.deleteLog(LOG)),
          Stream.of("p", "q", "r", "s", "t", "u")
              .<Race.Action>map(producer -> () -> appendOnce(log, producer))
              .toList());
      close(client);
    }
  }

  private static void appendOnce(RaftLog log, String producer) throws InterruptedException {
    checkEnds("append", log.append(producer, 0, Message.ofText(producer)));
  }

  private static RaftLogClient startClient(RaftLogNode node, MemoryNetwork network) {
    node.serveClients(
        network.listen(), ClientAccess.ofToken(TOKEN, ClientRights.of("test").allowAll("*")));
    return RaftLogClient.builder()
        .cluster(Nodes.CLUSTER)
        .token(TOKEN)
        .transport(network.dial("a"))
        .start();
  }

  private static void close(RaftLogs instance) {
    try {
      instance.close();
    } catch (AppendOutcomeUnknownException | IllegalStateException e) {
      // The close reports an append whose thread has not checked the future yet.
      check(String.valueOf(e.getMessage()).contains(" appends "), "close threw %s", e);
    }
  }

  @Schedules(30)
  public static void stateMachineCallsDuringClose() throws Exception {
    RaftLogNode node = Nodes.start(new MemoryStorage());
    Replicated<Counter> counter = node.replicated(LOG, Counter::new);
    resultOf("submit", counter.submit(new byte[1]));
    Duration hour = Duration.ofHours(1);

    Race.during(
        node::close,
        List.of(
            () -> checkEnds("submit", counter.submit(new byte[1])),
            () -> checkEnds("submit with an id", counter.submit("id", new byte[1])),
            () -> checkEnds("query", counter.query(Consistency.LINEARIZABLE, state -> state.count)),
            () -> checkEnds("await", counter.await(state -> Optional.empty(), hour)),
            () -> checkEnds("snapshot", counter.snapshot())));
  }

  /** A consumer closes while it starts or handles records. Its successor repeats and skips none. */
  @Schedules(30)
  public static void consumerHandsOverOnClose() throws Exception {
    try (RaftLogNode node = Nodes.start(new MemoryStorage())) {
      RaftLog log = node.log(LOG);
      BlockingQueue<String> handled = new LinkedBlockingQueue<>();
      ConsumeHandler<LogRecord> handler =
          record -> {
            Race.delay(200);
            handled.add(record.text());
          };
      ConsumerFeed first = log.consume("group", handler);
      resultOf("ConsumerFeed.caughtUp", first.caughtUp());
      List<Message> records = List.of(Message.ofText("a"), Message.ofText("b"));
      resultOf("append", log.appendMessages("p", 0, records));

      Race.delay(600);
      first.close();
      resultOf("ConsumerFeed.stopped", first.stopped());
      log.consume("group", handler);

      resultOf("append", log.append("p", 2, Message.ofText("c")));
      Nodes.checkReceives("the group", handled, List.of("a", "b", "c"));
    }
  }

  /** Reads the log to its end, where only the close can end the wait for another record. */
  private static void readToEnd(RaftLog log) throws InterruptedException {
    checkEnds("read", readFrom(log, 0));
  }

  private static CompletableFuture<Void> readFrom(RaftLog log, long offset) {
    return log.read(offset, ReadOptions.DEFAULT.withWaitFor(Duration.ofHours(1)))
        .thenCompose(result -> readFrom(log, result.nextOffset()));
  }

  private static void checkEnds(String what, CompletableFuture<?> call)
      throws InterruptedException {
    Throwable failure = failureOf(what, call);
    check(
        failure == null || failure instanceof RaftLogException, "%s failed with %s", what, failure);
  }

  private static final class Counter implements StateMachine {
    int count;

    @Override
    public byte[] apply(LogRecord command) {
      count++;
      return new byte[0];
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      out.writeInt(count);
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      count = in.readInt();
    }
  }

  /** One call of each kind on a log. */
  private static final class Calls {
    /** The futures of the appends, by the text of their records. */
    final Map<String, CompletableFuture<?>> appends = new ConcurrentSkipListMap<>();

    private final RaftLog log;
    private final Events events;
    private final Producer producer;

    Calls(RaftLog log, Events events) throws InterruptedException {
      this.log = log;
      this.events = events;
      this.producer = resultOf("producer", log.producer("p"));
    }

    /** Makes each call on its own thread during {@code end}, and waits until all have completed. */
    void raceWith(Race.Action end) throws Exception {
      Race.during(
          end,
          List.of(
              this::appendAndFlush,
              this::appendWithSequence,
              this::appendEvent,
              () -> readToEnd(log),
              this::subscribe,
              this::consume));
    }

    private void appendAndFlush() throws InterruptedException {
      CompletableFuture<?> append = producer.append(Message.ofText("produced"));
      appends.put("produced", append);
      Throwable flushFailure = failureOf("flush", producer.flush());
      check(append.isDone(), "the flush completed before the append");
      check(
          append.isCompletedExceptionally() == (flushFailure != null),
          "the flush ended with %s after %s",
          flushFailure,
          append);
    }

    private void appendWithSequence() throws InterruptedException {
      awaitAppend("numbered", log.append("q", 0, Message.ofText("numbered")));
    }

    private void appendEvent() throws InterruptedException {
      awaitAppend("event", events.append("id", "key", 0, Nodes.event("event")));
    }

    private void awaitAppend(String text, CompletableFuture<?> append) throws InterruptedException {
      appends.put(text, append);
      checkEnds("append " + text, append);
    }

    private void subscribe() throws InterruptedException {
      checkEnds("subscribe", log.subscribe(StartAt.earliest(), record -> {}).ended());
    }

    private void consume() throws InterruptedException {
      ConsumerFeed consumer = log.consume("group", record -> {});
      checkEnds("ConsumerFeed.subscribed", consumer.subscribed());
      checkEnds("ConsumerFeed.ended", consumer.ended());
      checkEnds("ConsumerFeed.stopped", consumer.stopped());
    }
  }
}
