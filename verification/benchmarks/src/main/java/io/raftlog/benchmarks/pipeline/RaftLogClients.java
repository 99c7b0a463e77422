package io.raftlog.benchmarks.pipeline;

import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.RetryLaterException;
import io.raftlog.StartAt;
import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.RaftLogNodes;
import io.raftlog.benchmarks.contender.Seat;
import io.raftlog.harness.Waiting;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Clients of raftlog with default settings. Used by one thread. */
final class RaftLogClients implements Clients {
  private final List<String> addresses;
  private int groups;

  RaftLogClients(List<String> addresses) {
    this.addresses = addresses;
  }

  /** Starts a member in this process. The first ports of the seat are for clients. */
  static void serve(Seat seat, List<String> logs) throws InterruptedException {
    List<Integer> peerPorts = seat.ports().subList(Contender.REPLICAS, seat.ports().size());
    RaftLogNode node =
        RaftLogNodes.start(
            new Seat(seat.replica(), peerPorts, seat.cluster(), false),
            logs,
            LogOptions.DEFAULT,
            UnaryOperator.identity());
    RaftLogNodes.serveClients(node, RaftLogNodes.address(seat, seat.replica()));
    Waiting.until("the member to be ready", LIMIT, node::isReady);
  }

  @Override
  public Sender producer(String topic) {
    return producerOf(connect().log(topic));
  }

  static Sender producerOf(RaftLog log) {
    Producer producer = log.producer("load").join();
    return (key, payload) -> producer.append(Message.of(payload).withKey(key));
  }

  @Override
  public Sender pacedProducer(String topic, Row row) {
    return pacedProducerOf(connect().log(topic), row);
  }

  static Sender pacedProducerOf(RaftLog log, Row row) {
    Producer producer = log.producer(row.label()).join();
    return (key, payload) -> producer.send(Message.of(payload).withKey(key));
  }

  private RaftLogClient connect() {
    return RaftLogNodes.connect(String.join(",", addresses));
  }

  @Override
  public Group group(String topic, int consumers, Handler handler) throws InterruptedException {
    List<RaftLogClient> clients = Stream.generate(this::connect).limit(consumers).toList();
    return groupOf(
        clients.stream().map(client -> client.log(topic)).toList(),
        "group-" + ++groups,
        handler,
        () -> clients.forEach(RaftLogClient::close));
  }

  /**
   * Starts a consumer on each of the given handles of one log, and waits until they are balanced.
   */
  static Group groupOf(List<RaftLog> logs, String name, Handler handler, Runnable afterClose)
      throws InterruptedException {
    ConsumeOptions options =
        ConsumeOptions.DEFAULT.withSlices(PARTITIONS).withStart(StartAt.latest());
    List<ConsumerFeed> feeds =
        logs.stream()
            .map(
                log ->
                    handler.maxBatch() == 1
                        ? log.consume(name, options, record -> handle(handler, record))
                        : log.consumeBatches(
                            name,
                            options.withMaxBatch(handler.maxBatch()),
                            batch -> handler.handleBatch(batch, LogRecord::payload)))
            .toList();
    Waiting.until(
        "the group to be balanced",
        LIMIT,
        () -> {
          var slices =
              feeds.stream().mapToInt(feed -> feed.status().slices().size()).summaryStatistics();
          return slices.getSum() == PARTITIONS && slices.getMax() - slices.getMin() <= 1;
        });
    return new Group() {
      @Override
      public void rewind() {
        logs.get(0).seek(name, StartAt.earliest()).join();
      }

      @Override
      public void close() {
        feeds.forEach(ConsumerFeed::close);
        afterClose.run();
      }
    };
  }

  private static void handle(Handler handler, LogRecord record) {
    try {
      handler.handle(record.payload());
    } catch (KeyDownException e) {
      throw RetryLaterException.forKey("the key is down", KeyDownException.DELAY, e);
    }
  }
}
