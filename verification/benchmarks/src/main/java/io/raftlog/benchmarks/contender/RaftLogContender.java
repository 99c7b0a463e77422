package io.raftlog.benchmarks.contender;

import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.Events;
import io.raftlog.LogOptions;
import io.raftlog.LogStatus;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.RaftLogs;
import io.raftlog.StartAt;
import io.raftlog.benchmarks.comparison.Entrant;
import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.load.AppendLoad;
import io.raftlog.benchmarks.load.DrainLoad;
import io.raftlog.benchmarks.load.LiveLoad;
import io.raftlog.benchmarks.load.Load;
import io.raftlog.benchmarks.load.Source;
import io.raftlog.harness.FreePorts;
import io.raftlog.harness.Waiting;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** raftlog with Netty and RocksDB, all with default settings. */
final class RaftLogContender implements Contender {
  /** The members index the keys of the logs whose names have this prefix. */
  private static final String INDEXED = "indexed-";

  private static final ConsumeOptions GROUP =
      ConsumeOptions.DEFAULT.withSlices(PARTITIONS).withStart(StartAt.latest());

  private final Path directory;
  private final List<RaftLogNode> members = new ArrayList<>();
  private final List<String> addresses = new ArrayList<>();
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private int clients;
  private int logs;

  RaftLogContender(Path directory) {
    this.directory = directory;
    List<Integer> ports = FreePorts.find(REPLICAS);
    for (int i = 0; i < REPLICAS; i++) {
      Seat seat = new Seat(i, ports, directory, false);
      members.add(
          RaftLogNodes.builder(seat, List.of(), LogOptions.DEFAULT, UnaryOperator.identity())
              .indexKeys(INDEXED + "*")
              .start());
    }
    for (RaftLogNode member : members) {
      addresses.add(RaftLogNodes.serveClients(member, FreePorts.HOST + ":0"));
    }
  }

  @Override
  public String version() {
    return "raftlog " + System.getProperty("raftlog.version", "unknown");
  }

  @Override
  public Load open(Row row, Entrant entrant, int records, Payloads payloads)
      throws IOException, InterruptedException {
    return switch (row.section()) {
      case APPENDS -> {
        String log = create(row.label());
        yield new AppendLoad(row, records, payloads, producer(leader(log).log(log)));
      }
      case CLIENTS -> {
        String log = create(row.label());
        yield live(row, records, payloads, log, log);
      }
      case PIPELINE -> pipeline(row, records, payloads);
      case REQUESTS -> new AppendLoad(row, records, payloads, requests(row, entrant));
      case BACKLOGS -> backlog(row, records, payloads);
      case READS -> {
        SingleRecordLog log =
            new SingleRecordLog(directory.resolve(row.label()), records, payloads);
        opened.push(log);
        yield new DrainLoad(records, handler -> () -> log.readAll(handler));
      }
      case EVENTS -> new AppendLoad(row, records, payloads, eventStore(row));
    };
  }

  private Load live(Row row, int records, Payloads payloads, String input, String output)
      throws InterruptedException {
    LiveLoad load = new LiveLoad(row, records, payloads, producer(connect().log(input)));
    startGroup(output, row.consumers(), load::handle);
    return load;
  }

  private Load pipeline(Row row, int records, Payloads payloads) throws InterruptedException {
    // Every load of this row spreads its three clients over the members in the same way.
    clients = 0;
    String input = create(row.label());
    String output = create(INDEXED + row.label());
    RaftLogClient step = connect();
    Events results = step.events(output);
    ConsumerFeed feed =
        step.log(input)
            .consume(
                "step",
                GROUP,
                record -> {
                  String key = Objects.requireNonNull(record.keyText());
                  // The group commits the record only when its result is stored.
                  var unused =
                      results.appendRequest(
                          "result/" + record.offset(),
                          Message.of(record.payloadBytes()).withTextKey(key));
                });
    awaitBalance(List.of(feed));
    return live(row, records, payloads, input, output);
  }

  /** The plain append goes to a log without a key index, which only the requests need. */
  private Source.Sender requests(Row row, Entrant entrant) throws InterruptedException {
    boolean isPlain = entrant == Entrant.PLAIN_APPEND;
    String log = create((isPlain ? "" : INDEXED) + row.label());
    RaftLogNode leader = leader(log);
    RaftLogs caller = row == Row.MEMBER_REQUESTS ? leader : connect(members.indexOf(leader));
    if (isPlain) {
      return producer(caller.log(log));
    }
    Events events = caller.events(log);
    return (key, payload) ->
        events.appendRequest(
            "request/" + Payloads.numberOf(ByteBuffer.wrap(payload)),
            Message.of(payload).withKey(key));
  }

  private Load backlog(Row row, int records, Payloads payloads) throws InterruptedException {
    String log = create(row.label());
    Producer producer = leader(log).log(log).producer("load").join();
    List<Message> batch = new ArrayList<>();
    Source source =
        new Source(
            payloads,
            (key, payload) ->
                CompletableFuture.completedFuture(batch.add(Message.of(payload).withKey(key))),
            1);
    while (source.sent() < records) {
      source.send((int) Math.min(BACKLOG_BATCH, records - source.sent()));
      producer.appendMessages(List.copyOf(batch)).join();
      batch.clear();
    }
    return new DrainLoad(records, handler -> startGroup(log, row.consumers(), handler));
  }

  private Source.Sender eventStore(Row row) throws InterruptedException {
    String log = create(INDEXED + row.label());
    RaftLogNode leader = leader(log);
    ExecutorService threads = Executors.newFixedThreadPool(row.inFlight());
    opened.push(threads::shutdownNow);
    EventHistories.fill(leader, log);
    return row == Row.DECIDE
        ? EventHistories.decide(leader, log, threads)
        : EventHistories.readAndAppend(leader.events(log));
  }

  /** Creates a log whose name has a prefix, and returns that name. */
  private String create(String prefix) throws InterruptedException {
    String log = prefix + "-" + ++logs;
    Waiting.until(
        "the members to be ready",
        LEADER_LIMIT,
        () -> members.stream().allMatch(RaftLogNode::isReady));
    members.get(0).createLog(log).join();
    Waiting.until(
        "every member to have the log " + log,
        LEADER_LIMIT,
        () -> members.stream().allMatch(member -> member.logs().contains(log)));
    return log;
  }

  private RaftLogNode leader(String log) throws InterruptedException {
    return Waiting.forValue(
        "a leader of " + log,
        LEADER_LIMIT,
        () ->
            members.stream()
                .filter(member -> member.log(log).status().role() == LogStatus.Role.LEADER)
                .findFirst());
  }

  /** Connects a client to the next member in turn, which spreads the clients evenly. */
  private RaftLogClient connect() {
    return connect(clients++ % REPLICAS);
  }

  private RaftLogClient connect(int member) {
    RaftLogClient client = RaftLogNodes.connect(addresses.get(member));
    opened.push(client);
    return client;
  }

  private static Source.Sender producer(RaftLog log) {
    Producer producer = log.producer("load").join();
    return (key, payload) -> producer.send(Message.of(payload).withKey(key));
  }

  /** Starts a group at the end of a log, with a client for each consumer. */
  private DrainLoad.Readers startGroup(String log, int consumers, Consumer<ByteBuffer> handler)
      throws InterruptedException {
    List<RaftLog> handles = Stream.generate(() -> connect().log(log)).limit(consumers).toList();
    awaitBalance(
        handles.stream()
            .map(each -> each.consume("group", GROUP, record -> handler.accept(record.payload())))
            .toList());
    return () -> handles.get(0).seek("group", StartAt.earliest()).join();
  }

  private static void awaitBalance(List<ConsumerFeed> feeds) throws InterruptedException {
    int share = PARTITIONS / feeds.size();
    Waiting.until(
        "the group to be balanced",
        LEADER_LIMIT,
        () -> feeds.stream().allMatch(feed -> feed.status().slices().size() == share));
  }

  @Override
  public void closeLoads() throws Exception {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }
}
